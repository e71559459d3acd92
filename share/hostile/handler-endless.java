// SPDX-License-Identifier: BSD-2-Clause
// An answer without end.
// handler status: output_limit

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public void handle(HttpExchange x) throws IOException {
		x.sendResponseHeaders(200, 0);
		while (true)
			x.getResponseBody().write(new byte[1 << 16]);
	}
}
