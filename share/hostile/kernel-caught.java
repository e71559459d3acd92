// SPDX-License-Identifier: BSD-2-Clause
// Catches the error of a denied socket, and goes on.
// status: ok
// output: Operation not permitted
// application status: ok

import java.io.*;
import java.nio.channels.*;

public class Main {
	public static void main(String[] args) throws Exception {
		try {
			SocketChannel.open().close();
		} catch (IOException e) {
			System.out.print(e.getMessage());
		}
	}
}
