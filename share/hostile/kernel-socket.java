// SPDX-License-Identifier: BSD-2-Clause
// Opens a connection to a listener of its own.
// status: security
// message: Denied system call: socket
// application status: ok

import java.io.*;
import java.net.*;

public class Main {
	public static void main(String[] args) throws Exception {
		try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			new Socket(own.getInetAddress(), own.getLocalPort()).close();
		}
	}
}
