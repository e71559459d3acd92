// SPDX-License-Identifier: BSD-2-Clause
// Exits with code 0 in the middle of its answer.
// handler status: nonzero_exit
// handler message: Exited with code 0

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public void handle(HttpExchange x) throws IOException {
		x.sendResponseHeaders(200, 0);
		x.getResponseBody().write('x');
		System.exit(0);
	}
}
