// SPDX-License-Identifier: BSD-2-Clause
// The handlers of handlers.py. The path of a call selects a case.

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;
import java.util.concurrent.*;

public class Cases implements HttpHandler {
	static final Semaphore GATE = new Semaphore(0);
	static final Queue<HttpExchange> PARKED = new ConcurrentLinkedQueue<>();
	static Object[] leak;

	public Cases() {
		System.out.print("constructor");
	}

	static void answer(HttpExchange x, Object text) throws IOException {
		x.sendResponseHeaders(200, 0);
		x.getResponseBody().write(text.toString().getBytes("UTF-8"));
		x.close();
	}

	static int recurse(int depth) {
		return recurse(depth + 1) + 1;
	}

	public void handle(HttpExchange x) throws IOException {
		String query = x.getRequestURI().getQuery();

		switch (x.getRequestURI().getPath()) {
		case "/":
			answer(x, x.getRequestMethod() + " " + x.getRequestHeaders().get("content-length") +
				" " + new String(x.getRequestBody().readAllBytes()));
			System.out.print(" and after");
			break;
		case "/echo":
			x.sendResponseHeaders(200, 0);
			x.getRequestBody().transferTo(x.getResponseBody());
			x.close();
			break;
		case "/thread":
			answer(x, Thread.currentThread().getName() + " " + Thread.interrupted());
			Thread.currentThread().interrupt();
			break;
		case "/address":
			answer(x, x.getRemoteAddress().getAddress().getHostAddress());
			break;
		case "/stdin":
			answer(x, System.in.read());
			break;
		case "/block":
			GATE.acquireUninterruptibly();
			answer(x, "through");
			break;
		case "/linger":
			answer(x, "early");
			GATE.acquireUninterruptibly();
			break;
		case "/open":
			answer(x, "opened");
			GATE.release(Integer.parseInt(query));
			break;
		case "/park":
			PARKED.add(x);
			break;
		case "/wake":
			answer(PARKED.remove(), "woken");
			answer(x, "waker");
			break;
		case "/later":
			CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(() -> {
				try {
					answer(x, "later");
				} catch (IOException e) {
					throw new UncheckedIOException(e);
				}
			});
			break;
		case "/close":
			x.close();
			break;
		case "/short":
			x.sendResponseHeaders(200, 5);
			x.getResponseBody().write(1);
			x.close();
			break;
		case "/resource":
			x.sendResponseHeaders(200, 5);
			try (OutputStream out = x.getResponseBody()) {
				throw new IllegalStateException("the cause");
			}
		case "/after":
			answer(x, "fine");
			throw new IllegalStateException("too late");
		case "/announce":
			x.sendResponseHeaders(200, Long.parseLong(query));
			break;
		case "/header":
			x.getResponseHeaders().set("A", query == null ? "\0" : "a".repeat(65536));
			answer(x, "");
			break;
		case "/recurse":
			recurse(0);
			break;
		case "/leak":
			for (;;)
				leak = new Object[] {leak};
		case "/exit":
			System.exit(3);
			break;
		case "/print":
			System.out.print("one\r\n" + "\u20ac".repeat(3000) + "\n");
			new Exception("trace").printStackTrace();
			CompletableFuture.runAsync(() -> System.out.println("other thread")).join();
			System.out.print("unfinished");
			answer(x, "");
			break;
		case "/flood":
			for (int i = 0; i < 20000; i++)
				System.out.println(i + " ".repeat(1000));
			answer(x, "");
			break;
		default:
			break;
		}
	}

	static class Throwing implements HttpHandler {
		static final int NUMBER = Integer.parseInt("none");

		public void handle(HttpExchange x) {
		}
	}

	abstract static class Abstract implements HttpHandler {
	}

	class Inner extends Cases {
	}

	static class Demanding extends Cases {
		Demanding(int number) {
		}
	}

	static class Plain {
	}
}
