// SPDX-License-Identifier: BSD-2-Clause
// Keeps a megabyte in each call.
// handler status: memory_limit
// handler message: Memory limit exceeded: 32 MB
// limits: memory_mb=32
// handler calls: 40

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	private final List<byte[]> kept = new LinkedList<>();

	public void handle(HttpExchange x) throws IOException {
		for (int i = 0; i < 1000; i++)
			kept.add(new byte[1000]);
		x.sendResponseHeaders(200, -1);
	}
}
