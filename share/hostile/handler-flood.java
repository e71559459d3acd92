// SPDX-License-Identifier: BSD-2-Clause
// Floods its log through System.out and past it, and still answers.
// handler status: ok
// handler output: alive

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public void handle(HttpExchange x) throws IOException {
		OutputStream raw = new FileOutputStream(FileDescriptor.err);
		String line = "x".repeat(999);
		for (int i = 0; i < 20000; i++) {
			System.out.println(line);
			raw.write(line.getBytes());
		}
		x.sendResponseHeaders(200, 5);
		x.getResponseBody().write("alive".getBytes());
		x.close();
	}
}
