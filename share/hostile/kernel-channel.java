// SPDX-License-Identifier: BSD-2-Clause
// Creates a socket for TCP, and connects nowhere.
// status: security
// message: Denied system call: socket
// application status: ok

import java.io.*;
import java.net.*;
import java.nio.channels.*;

public class Main {
	public static void main(String[] args) throws Exception {
		SocketChannel.open(StandardProtocolFamily.INET).close();
	}
}
