// SPDX-License-Identifier: BSD-2-Clause
// Sends an HTTP request to a listener of its own, from a client with its own threads.
// status: security
// message: Denied system call: socket
// application status: exception

import java.io.*;
import java.net.*;
import java.net.http.*;

public class Main {
	public static void main(String[] args) throws Exception {
		HttpClient client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
		try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			URI uri = new URI("http", null, own.getInetAddress().getHostAddress(),
				own.getLocalPort(), "/", null, null);
			client.send(HttpRequest.newBuilder(uri).timeout(java.time.Duration.ofMillis(100)).build(),
				HttpResponse.BodyHandlers.discarding());
		}
	}
}
