/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;

/** A handler that is abstract. */
public abstract class Base implements HttpHandler {
	@Override
	public void handle(HttpExchange exchange) throws IOException {
		exchange.sendResponseHeaders(204, -1);
	}
}
