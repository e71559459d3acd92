/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * A handler and a server that return each request header NAME as X-Got-NAME, and the target as
 * X-Target. The request header Go-To becomes the Location.
 */
public final class Mirror implements HttpHandler {
	public static void main(String[] args) throws IOException {
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);

		server.createContext("/", new Mirror());
		server.start();
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		var in = exchange.getRequestHeaders();
		var out = exchange.getResponseHeaders();

		in.forEach((name, values) -> out.add("X-Got-" + name, String.join("|", values)));
		out.add("X-Target", exchange.getRequestURI().toString());
		out.add("Set-Cookie", "session=1; Domain=example.org");
		if (in.containsKey("Go-To"))
			out.add("Location", in.getFirst("Go-To"));
		exchange.sendResponseHeaders(200, -1);
		exchange.close();
	}
}
