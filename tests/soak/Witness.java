/* SPDX-License-Identifier: BSD-2-Clause */

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Random;

/**
 * A handler or server that reports its instance and its revision, and fails if its memory has
 * changed between two calls. As its argument or as $WORD, "broken" and "stuck" prevent a start.
 */
public class Witness implements HttpHandler {
	private static final String REPORT =
			"{\"instance\": %d, \"calls\": %d, \"argument\": \"%s\", \"word\": \"%s\"}";
	private static final String WORD = System.getenv().getOrDefault("WORD", "");
	private static String argument = "";

	private final Random random = new Random();
	private final long instance = random.nextLong();
	private final byte[] memory = new byte[1 << 20];
	private int checksum = Arrays.hashCode(memory);
	private int calls;

	public static void main(String[] args) throws IOException, InterruptedException {
		argument = String.join(" ", args);
		if (argument.equals("broken") || WORD.equals("broken")) {
			throw new IllegalStateException("broken");
		}
		if (argument.equals("stuck") || WORD.equals("stuck")) {
			Thread.sleep(Long.MAX_VALUE);
		}
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
		server.createContext("/", new Witness());
		server.start();
	}

	@Override
	public synchronized void handle(HttpExchange exchange) throws IOException {
		if (checksum != Arrays.hashCode(memory)) {
			throw new IllegalStateException("the memory has changed");
		}
		random.nextBytes(memory);
		checksum = Arrays.hashCode(memory);
		calls++;
		exchange.getResponseHeaders().set("Content-Type", "application/json");
		exchange.sendResponseHeaders(200, 0);
		try (var out = exchange.getResponseBody()) {
			out.write(REPORT.formatted(instance, calls, argument, WORD).getBytes());
		}
	}
}
