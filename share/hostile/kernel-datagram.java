// SPDX-License-Identifier: BSD-2-Clause
// Opens a socket for datagrams.
// status: security
// message: Denied system call: socket
// application status: ok

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		new java.net.DatagramSocket(null).close();
	}
}
