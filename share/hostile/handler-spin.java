// SPDX-License-Identifier: BSD-2-Clause
// Leaves a spinning thread behind its answer. Later calls only wait.
// handler status: time_limit
// handler message: CPU time limit exceeded: 500 ms
// limits: cpu_ms=500
// handler calls: 20

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	private boolean spins;

	public void handle(HttpExchange x) throws IOException {
		while (spins)
			java.util.concurrent.locks.LockSupport.park();
		spins = true;
		x.sendResponseHeaders(200, -1);
		new Thread(() -> { while (true); }).start();
	}
}
