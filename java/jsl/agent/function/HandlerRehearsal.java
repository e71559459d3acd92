/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import jsl.agent.call.Budget;
import jsl.agent.call.Handler;
import jsl.agent.handler.HandlerKind;
import jsl.agent.handler.HandlerName;
import jsl.agent.handler.NoHandler;
import jsl.agent.http.Context;
import jsl.agent.inspect.Inspector;
import jsl.agent.protocol.Frame;

/**
 * Serves one call in a waiting JVM, without a thread and without output. It loads the classes
 * that the first call of an instance needs.
 */
public final class HandlerRehearsal implements HttpHandler {
	private HandlerRehearsal() {
	}

	public static void run() throws IOException {
		serve(new Context(new HandlerRehearsal()));
	}

	/** Load the classes that handlers need but run() does not use, for the class archive. */
	public static void loadRemainingClasses() throws ClassNotFoundException {
		for (Class<?> type : new Class<?>[] {Budget.class, Crew.Member.class, HandlerClass.class,
				HandlerJob.class, HandlerKind.class, HandlerName.class, Instance.Flusher.class,
				Inspector.class, NoHandler.class})
			Class.forName(type.getName());
	}

	static void serve(Handler handler) throws IOException {
		ByteArrayOutputStream input = new ByteArrayOutputStream();
		Instance instance;

		new Frame(Frame.CALL).put(Frame.ID, new byte[Integer.BYTES]).put(Frame.METHOD, "POST")
			.put(Frame.FLAGS, new byte[] {0, 0, 0, Frame.CALL_MAY_STREAM})
			.put(Frame.TARGET, "/a?b").put(Frame.HEADERS, "Host\0a\0").send(input);
		instance = new Instance(new ByteArrayInputStream(input.toByteArray()),
			OutputStream.nullOutputStream(), 1);
		instance.start(handler);
		instance.run(instance.next());
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		exchange.getResponseHeaders().set("Host", exchange.getRequestHeaders().getFirst("Host"));
		exchange.sendResponseHeaders(200, 0);
		exchange.getRequestBody().transferTo(exchange.getResponseBody());
		exchange.getResponseBody().write(exchange.getRequestURI().getQuery().getBytes());
		exchange.close();
	}
}
