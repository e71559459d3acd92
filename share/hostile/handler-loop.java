// SPDX-License-Identifier: BSD-2-Clause
// Answers its first call, and loops in the second.
// handler status: time_limit
// handler message: CPU time limit exceeded: 500 ms
// limits: cpu_ms=500
// handler calls: 2

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	private int calls;

	public void handle(HttpExchange x) throws IOException {
		while (calls > 0)
			;
		calls++;
		x.sendResponseHeaders(200, -1);
	}
}
