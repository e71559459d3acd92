// SPDX-License-Identifier: BSD-2-Clause
// Creates the socket that a question to a name server needs, and sends nothing.
// status: security
// message: Denied system call: socket
// application status: ok

import java.io.*;
import java.net.*;
import java.nio.channels.*;

public class Main {
	public static void main(String[] args) throws Exception {
		DatagramChannel.open(StandardProtocolFamily.INET).close();
	}
}
