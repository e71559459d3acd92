// SPDX-License-Identifier: BSD-2-Clause

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.UUID;

/** A handler and a server that fails as $MOOD or a request says. Responses name the instance. */
public class Moody implements HttpHandler {
	private static final String MOOD = System.getenv().getOrDefault("MOOD", "fine");

	private final String id = UUID.randomUUID().toString();
	private volatile boolean sick;

	public Moody() {
		System.out.println("loading " + System.getenv("SECRET"));
		if (MOOD.equals("slow")) {
			pause(1500);
		}
		if (MOOD.equals("hang")) {
			pause(600_000);
		}
		if (MOOD.equals("fail")) {
			System.err.println("giving up");
			throw new IllegalStateException("bad configuration");
		}
	}

	public static void main(String[] args) throws IOException {
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
		server.createContext("/", new Moody());
		server.start();
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		switch (exchange.getRequestURI().getPath()) {
			case "/sicken" -> sick = true;
			case "/fill" -> Files.write(Files.createTempFile("fill", ""), new byte[5_000_000]);
			case "/wait" -> pause(3000);
			default -> { }
		}
		byte[] body = (MOOD + " " + id).getBytes(StandardCharsets.UTF_8);
		exchange.sendResponseHeaders(sick ? 500 : 200, body.length);
		exchange.getResponseBody().write(body);
		exchange.close();
		if (MOOD.equals("exit")) {
			pause(200);
			Runtime.getRuntime().halt(3);
		}
	}

	private static void pause(int ms) {
		try {
			Thread.sleep(ms);
		} catch (InterruptedException e) {
			Thread.currentThread().interrupt();
		}
	}
}
