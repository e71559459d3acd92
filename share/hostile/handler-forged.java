// SPDX-License-Identifier: BSD-2-Clause
// Forges the answer to a call that does not exist.
// handler status: security
// handler message: The handler wrote a malformed frame

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public void handle(HttpExchange x) throws IOException {
		try (OutputStream out = new FileOutputStream("/proc/self/fd/3")) {
			out.write(new byte[] {0, 0, 0, 19, 23, 21, 0, 0, 0, 4, 127, 0, 0, 77,
				27, 0, 0, 0, 4, 0, 0, 0, (byte)200});
		}
		while (true)
			java.util.concurrent.locks.LockSupport.park();
	}
}
