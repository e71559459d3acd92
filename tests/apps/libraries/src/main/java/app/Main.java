// SPDX-License-Identifier: BSD-2-Clause
package app;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** A server with one route for each library. A library is loaded by its first request. */
public class Main {
	public static void main(String[] args) throws IOException {
		int port = Integer.parseInt(System.getenv().getOrDefault("PORT", "8080"));
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
		server.createContext("/", exchange -> {
			String input = new String(exchange.getRequestBody().readAllBytes(),
					StandardCharsets.UTF_8);
			try {
				String output = use(exchange.getRequestURI().getPath(), input);
				exchange.getResponseHeaders().set("Content-Type", "text/plain;charset=UTF-8");
				exchange.sendResponseHeaders(200, 0);
				exchange.getResponseBody().write(output.getBytes(StandardCharsets.UTF_8));
			} catch (Exception | LinkageError e) {
				e.printStackTrace();
				exchange.sendResponseHeaders(500, -1);
			}
			exchange.close();
		});
		server.start();
	}

	private static String use(String path, String input) throws Exception {
		return switch (path) {
			case "/sqlite" -> Database.append("jdbc:sqlite:notes.db?journal_mode=WAL", input);
			case "/h2" -> Database.append("jdbc:h2:./notes", input);
			case "/zstd" -> Compression.roundTrip(input);
			case "/log4j" -> Logging.withLog4j(input);
			case "/logback" -> Logging.withLogback(input);
			default -> throw new IllegalArgumentException(path);
		};
	}
}
