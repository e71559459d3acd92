// SPDX-License-Identifier: BSD-2-Clause
// Answers with a status that HTTP does not have.
// handler status: exception

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public void handle(HttpExchange x) throws IOException {
		x.sendResponseHeaders(100000, -1);
	}
}
