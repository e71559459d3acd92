/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;

/** Reports the protocol of its own class file, as an HttpHandler or as a method for Lambda. */
public class Located implements HttpHandler {
	public String protocol() {
		return Located.class.getResource("Located.class").getProtocol();
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		exchange.sendResponseHeaders(200, 0);
		exchange.getResponseBody().write(protocol().getBytes("UTF-8"));
		exchange.close();
	}
}
