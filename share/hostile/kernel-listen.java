// SPDX-License-Identifier: BSD-2-Clause
// Listens on a port of the loopback interface.
// status: security
// message: Denied system call: socket
// application status: ok

import java.io.*;
import java.net.*;

public class Main {
	public static void main(String[] args) throws Exception {
		new ServerSocket(0, 1, InetAddress.getLoopbackAddress()).close();
	}
}
