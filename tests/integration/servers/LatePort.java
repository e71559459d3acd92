/* SPDX-License-Identifier: BSD-2-Clause */

import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.FutureTask;

/** Opens ports on all addresses while the agent polls them, and prints the addresses it finds. */
public class LatePort {
	public static void main(String[] args) throws Exception {
		Method find = Class.forName("jsl.agent.server.Readiness")
			.getDeclaredMethod("find", int.class);

		find.setAccessible(true);
		for (int port = 8000; port < 8100; port++)
			System.out.println(race(find, port).getHostString());
	}

	private static InetSocketAddress race(Method find, int port) throws Exception {
		FutureTask<ServerSocket> server = new FutureTask<>(() -> {
			Thread.sleep(2);
			return new ServerSocket(port);
		});
		Object found = null;

		new Thread(server).start();
		for (int polls = 0; found == null && polls < 1_000_000; polls++)
			found = find.invoke(null, port);
		server.get().close();
		return (InetSocketAddress) found;
	}
}
