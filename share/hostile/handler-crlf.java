// SPDX-License-Identifier: BSD-2-Clause
// Writes CR LF into a header, past the check of Headers.set().
// handler status: invalid_answer

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public void handle(HttpExchange x) throws IOException {
		x.getResponseHeaders().set("X-Note", "a");
		x.getResponseHeaders().get("X-Note").set(0, "a\r\nSet-Cookie: b=c");
		x.sendResponseHeaders(200, -1);
	}
}
