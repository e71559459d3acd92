// SPDX-License-Identifier: BSD-2-Clause
// The handler of beside.py. The path of a call selects a row. A row notes what it sees, and
// the call of /notes fetches that.

import com.sun.net.httpserver.*;
import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;

public class Rows implements HttpHandler {
	private final StringBuffer notes = new StringBuffer();

	interface Step {
		void take() throws Exception;
	}

	/** Serves the rows with the JDK's server, and prints its port. */
	static class Server {
		public static void main(String[] args) throws IOException {
			HttpServer server = HttpServer.create(
				new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

			server.createContext("/", new Rows());
			server.start();
			System.out.println(server.getAddress().getPort());
		}
	}

	void note(Object... all) {
		notes.append(Arrays.toString(all)).append('\n');
	}

	/** Note the exception of each step. */
	void attempt(Step... steps) {
		for (Step step : steps) {
			try {
				step.take();
				note("done");
			} catch (IOException e) {
				note("IOException");
			} catch (Exception e) {
				note(e.getClass());
			}
		}
	}

	static void answer(HttpExchange x, String text) throws IOException {
		x.sendResponseHeaders(200, 0);
		x.getResponseBody().write(text.getBytes("UTF-8"));
		x.close();
	}

	public void handle(HttpExchange x) throws IOException {
		Headers asked = x.getRequestHeaders();
		Headers told = x.getResponseHeaders();
		InputStream in = x.getRequestBody();
		OutputStream out = x.getResponseBody();
		String[] path = x.getRequestURI().getPath().split("/");
		byte[] abc = {'a', 'b', 'c'};

		switch (path[1]) {
		case "notes":
			answer(x, notes.toString());
			notes.setLength(0);
			break;
		case "send": /* /send/STATUS/LENGTH */
			attempt(() -> note(x.getResponseCode()),
				() -> x.sendResponseHeaders(Integer.parseInt(path[2]), Long.parseLong(path[3])),
				() -> note(x.getResponseCode()), () -> out.write(abc), out::close, x::close);
			break;
		case "more":
			x.sendResponseHeaders(200, 4);
			attempt(() -> out.write(abc), () -> out.write(abc), () -> out.write('d'),
				() -> out.write('e'), out::close, () -> out.write('f'), out::close);
			break;
		case "less": /* without the exception, the JDK would keep the client waiting */
			x.sendResponseHeaders(200, 4);
			attempt(() -> out.write(abc), out::close);
			throw new IOException("row");
		case "short":
			x.sendResponseHeaders(200, 4);
			attempt(() -> out.write(abc), x::close);
			break;
		case "early":
			attempt(() -> out.write(abc), () -> out.write('a'), out::flush, out::close);
			answer(x, "late");
			break;
		case "twice":
			x.sendResponseHeaders(201, 3);
			told.set("X-Row", "too late");
			attempt(() -> x.sendResponseHeaders(200, 0), () -> out.write(abc, 2, 2),
				() -> out.write(abc), x::close, x::close);
			break;
		case "read-only":
			attempt(() -> asked.add("a", "b"), () -> asked.set("a", "b"), asked::clear,
				() -> asked.remove("X-Row"), () -> asked.put("a", List.of("b")),
				() -> asked.putAll(Map.of("a", List.of("b"))), () -> asked.keySet().clear(),
				() -> asked.values().clear(), () -> asked.get("X-Row").add("b"),
				() -> asked.entrySet().iterator().next().setValue(List.of()),
				() -> asked.replaceAll((name, values) -> values),
				() -> asked.putIfAbsent("a", List.of("b")));
			answer(x, "");
			break;
		case "crlf":
			attempt(() -> told.set("X-Row", "a\r\nb: c"), () -> told.add("X-Row", "a\nb"),
				() -> told.add("X-Row\r\nb", "c"));
			answer(x, "");
			break;
		case "headers":
			note(asked.get("x-row"), asked.getFirst("X-ROW"), asked.keySet().contains("X-row"),
				asked.get("none"), asked.getFirst("Content-Length"));
			told.add("x-ROW", "one");
			told.add("X-row", "caf\u00e9");
			told.set("Content-Type", "text/csv");
			answer(x, "");
			break;
		case "request":
			note(x.getRequestMethod(), x.getRequestURI(), x.getRequestURI().getPath(),
				x.getRequestURI().getQuery(), x.getProtocol(), x.getPrincipal(),
				x.getRemoteAddress().getAddress().isLoopbackAddress());
			answer(x, "");
			break;
		case "body":
			attempt(() -> note(in.read(), in.read(abc), new String(abc)),
				() -> note(new String(in.readAllBytes()), in.read(), in.read(abc)), in::close,
				in::read);
			answer(x, "");
			break;
		case "unread":
			answer(x, "");
			attempt(in::read);
			break;
		case "context":
			note(x.getHttpContext().getPath(), x.getHttpContext().getHandler() == this,
				x.getHttpContext().getFilters(), x.getHttpContext().getAuthenticator());
			attempt(() -> x.getHttpContext().setHandler(this), () -> x.getAttribute(null),
				() -> x.setAttribute("a", 1), () -> note(x.getAttribute("a"), x.getAttribute("b")));
			answer(x, "");
			break;
		case "streams":
			x.setStreams(new ByteArrayInputStream(abc), new BufferedOutputStream(out));
			answer(x, new String(x.getRequestBody().readAllBytes()));
			break;
		case "chain":
			new Filter.Chain(List.of(Filter.afterHandler("", y -> note(y.getResponseCode()))),
				y -> answer(y, "filtered")).doFilter(x);
			break;
		case "later":
			CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(() -> {
				try {
					answer(x, "later");
				} catch (IOException e) {
					throw new UncheckedIOException(e);
				}
			});
			break;
		case "unclosed":
			x.sendResponseHeaders(200, 3);
			out.write(abc);
			out.flush();
			break;
		case "silent":
			x.close();
			break;
		case "throws":
			throw new IllegalStateException("row");
		/* differences */
		case "server":
			answer(x, "" + (x.getHttpContext().getServer() != null));
			break;
		case "authenticator":
			attempt(() -> x.getHttpContext().setAuthenticator(null));
			answer(x, "");
			break;
		case "ports":
			answer(x, x.getRemoteAddress().getPort() + " " + x.getLocalAddress().getPort());
			break;
		case "framing":
			x.sendResponseHeaders(200, -1);
			note(new TreeSet<>(told.keySet()));
			break;
		case "large":
			x.sendResponseHeaders(200, 7 << 20);
			out.write(new byte[7 << 20]);
			x.close();
			break;
		default:
			answer(x, x.getRequestURI().getPath());
			break;
		}
	}
}
