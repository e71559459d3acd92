// SPDX-License-Identifier: BSD-2-Clause

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedList;
import java.util.List;
import java.util.Timer;

/** A handler or server that behaves as $MOOD says, and responds with that variable. */
public class Moody implements HttpHandler {
	private final String mood = System.getenv().getOrDefault("MOOD", "fine");
	private final Timer namedThread = new Timer("timer of " + mood, true);
	private final List<byte[]> leak = new LinkedList<>();

	public Moody() throws InterruptedException {
		if (mood.equals("bad")) {
			System.out.println("own words");
			throw new IllegalStateException("own words");
		}
		if (mood.equals("slow")) {
			Thread.sleep(Long.MAX_VALUE);
		}
	}

	public static void main(String[] args) throws Exception {
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
		server.createContext("/", new Moody());
		server.start();
	}

	/** With $DB, it needs a greeting from that port. */
	private boolean isWell() {
		if (System.getenv("DB") == null) {
			return !mood.equals("sick");
		}
		try (var database = new Socket("localhost", Integer.parseInt(System.getenv("DB")))) {
			return database.getInputStream().read() >= 0;
		} catch (IOException e) {
			return false;
		}
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		if (mood.equals("quitting")) {
			System.exit(0);
		}
		if (mood.equals("leaky")) {
			for (int i = 0; i < 100; i++) {
				leak.add(new byte[100_000]);
			}
		}
		exchange.sendResponseHeaders(isWell() ? 200 : 500, mood.length());
		try (var body = exchange.getResponseBody()) {
			body.write(mood.getBytes());
		}
	}
}
