// SPDX-License-Identifier: BSD-2-Clause
// Exits in its constructor.
// handler status: nonzero_exit
// handler message: Exited with code 5

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public Main() {
		System.exit(5);
	}

	public void handle(HttpExchange x) throws IOException {
		x.sendResponseHeaders(200, -1);
	}
}
