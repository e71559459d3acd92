// SPDX-License-Identifier: BSD-2-Clause
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.UUID;

/**
 * A server that starts after $START_MS, and has a shutdown hook of half a second.
 * It echoes each body, and names its instance in a header.
 */
public final class SlowStart {
	private SlowStart() {
	}

	private static void shutDown() {
		try {
			Thread.sleep(500);
			System.out.println("the hook has finished");
		} catch (InterruptedException e) {
			Thread.currentThread().interrupt();
		}
	}

	public static void main(String[] args) throws Exception {
		Thread.sleep(Long.parseLong(System.getenv("START_MS")));
		System.setProperty("sun.net.httpserver.nodelay", "true");
		String instance = UUID.randomUUID().toString();
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
		server.createContext("/", exchange -> {
			byte[] body = exchange.getRequestBody().readAllBytes();
			exchange.getResponseHeaders().set("X-Instance", instance);
			exchange.sendResponseHeaders(200, body.length > 0 ? body.length : -1);
			exchange.getResponseBody().write(body);
			exchange.close();
		});
		Runtime.getRuntime().addShutdownHook(new Thread(SlowStart::shutDown));
		server.start();
	}
}
