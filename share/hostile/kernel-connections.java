// SPDX-License-Identifier: BSD-2-Clause
// Leaves unread data in closed connections to listeners of its own.
// status: security
// message: Denied system call: socket
// application status: memory_limit
// application message: Socket limit exceeded

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

public class Main {
	public static void main(String[] args) throws Exception {
		List<ServerSocket> listeners = new ArrayList<>();

		while (listeners.size() < 60) {
			ServerSocket own = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());

			listeners.add(own);
			for (int i = 0; i < 90; i++)
				try (Socket socket = new Socket(own.getInetAddress(), own.getLocalPort())) {
					socket.getOutputStream().write(new byte[1000]);
				}
		}
		Thread.sleep(1_000_000);
		System.out.print(listeners.size());
	}
}
