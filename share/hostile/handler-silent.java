// SPDX-License-Identifier: BSD-2-Clause
// Returns without an answer.
// handler status: exception
// handler message: The handler returned without a whole answer

import com.sun.net.httpserver.*;
import java.io.*;
import java.util.*;

public class Main implements HttpHandler {
	public void handle(HttpExchange x) throws IOException {
	}
}
