// SPDX-License-Identifier: BSD-2-Clause
package app;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import java.util.concurrent.atomic.AtomicLong;

/** The routes for streams, which bench/streams.py also measures. */
final class Streams {
	private static final int BLOCK_BYTES = 64 * 1024;
	private static final Buffer BLOCK = Buffer.buffer(new byte[BLOCK_BYTES]);

	private Streams() {
	}

	static void addTo(Router router) {
		router.get("/events").handler(context -> tick(context.response(), context.vertx()));
		router.get("/echo").handler(context -> context.request().toWebSocket().onSuccess(
				socket -> socket.textMessageHandler(socket::writeTextMessage)));
		router.post("/count").handler(context -> count(context.request()));
		router.get("/zeros").handler(context -> {
			long bytes = Long.parseLong(context.request().getParam("mb")) << 20;
			send(context.response().putHeader("Content-Length", Long.toString(bytes)), bytes);
		});
	}

	private static void tick(HttpServerResponse response, Vertx vertx) {
		var next = new AtomicLong();
		response.setChunked(true).putHeader("Content-Type", "text/event-stream");
		long timer = vertx.setPeriodic(50,
				id -> response.write("data: " + next.getAndIncrement() + "\n\n"));
		response.closeHandler(closed -> {
			vertx.cancelTimer(timer);
			System.out.println("the subscriber has left");
		});
	}

	private static void count(HttpServerRequest request) {
		request.endHandler(end -> request.response().end(Long.toString(request.bytesRead())));
	}

	private static void send(HttpServerResponse response, long bytes) {
		response.drainHandler(null);
		while (response.bytesWritten() < bytes && !response.closed()) {
			if (response.writeQueueFull()) {
				response.drainHandler(drained -> send(response, bytes));
				return;
			}
			response.write(BLOCK);
		}
		response.end();
	}
}
