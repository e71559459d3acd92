/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import jsl.agent.jvm.Environment;
import jsl.agent.program.Entry;
import jsl.agent.program.Launch;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * A program that serves HTTP on $PORT (W13). Its main() runs as that of any program. The thread
 * here waits until the port accepts, and then passes the calls on. The agent's threads are
 * daemons, so the JVM ends with the last thread of the program.
 */
public final class Server extends Thread implements Launch.Watcher {
	private static final String[] PORT_VARIABLES =
		{"PORT", "SERVER_PORT", "QUARKUS_HTTP_PORT", "MICRONAUT_SERVER_PORT"};
	private static final byte[][] LOOPBACKS =
		{{127, 0, 0, 1}, {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}};
	private static final long POLL_NS = 5_000_000;
	/** Polling takes CPU time from a long start, so the pause grows to this part of it. */
	private static final int POLL_FRACTION = 100;
	private static final long POLL_MAX_NS = 50_000_000;
	private static final int POLLS_PER_LOOK = 50; /* for other ports, which costs more */

	/** An instance or a job. */
	public interface Host {
		FrameWriter frames();

		/** Take the standard streams. It is called before main(). */
		void enter() throws IOException;

		/** The server listens: pass the calls to @client. It never returns. */
		void serve(ServerClient client) throws IOException;

		/** The server cannot go on because of @thrown. It never returns. */
		void end(Throwable thrown);
	}

	private final Host host;
	private final int port;

	/** @param wanted the port, unless it is taken; 0: any */
	public Server(Host host, int wanted) throws IOException {
		super("jsl-server");
		setDaemon(true);
		this.host = host;
		port = freePort(wanted);
	}

	public void setVariables(Deployment deployment) throws Throwable {
		Map<String, String> variables = new HashMap<>();

		for (String name : PORT_VARIABLES)
			variables.put(name, String.valueOf(port));
		variables.put("K_SERVICE", deployment.name);
		variables.put("K_REVISION", deployment.name + "-" + deployment.version);
		Environment.add(variables);
	}

	@Override
	public void entering(Entry entry) throws IOException {
		host.enter();
		report(port, 0);
		start();
	}

	/** A destination of the function may have its listener on @wanted. */
	private static int freePort(int wanted) throws IOException {
		try (ServerSocketChannel socket = ServerSocketChannel.open()) {
			try {
				socket.bind(new InetSocketAddress(wanted));
			} catch (IOException e) {
				socket.bind(new InetSocketAddress(0));
			}
			return socket.socket().getLocalPort();
		}
	}

	/** The runner names these ports if the start fails. 0 stands for none. */
	private void report(int awaited, int other) {
		FrameWriter out = host.frames();

		synchronized (out) {
			out.begin(Frame.AWAITS);
			out.putInt(Frame.PORT, awaited);
			out.putInt(Frame.OTHER_PORT, other);
			out.end();
		}
	}

	@Override
	public void run() {
		try {
			InetSocketAddress address = awaitPort();

			report(0, 0);
			host.serve(new ServerClient(address, host));
		} catch (Throwable e) {
			host.end(e);
		}
	}

	/** The runner limits the time. A server may well open other ports before its own. */
	private InetSocketAddress awaitPort() throws IOException {
		long beganNs = System.nanoTime();
		int reported = 0;

		for (long polls = 1;; polls++) {
			int other = polls % POLLS_PER_LOOK == 0 ? Sockets.listeningPort() : reported;

			for (byte[] loopback : LOOPBACKS) {
				InetSocketAddress address =
					new InetSocketAddress(InetAddress.getByAddress(loopback), port);

				if (accepts(address))
					return address;
			}
			if (other != reported)
				report(port, other);
			reported = other;
			LockSupport.parkNanos(Math.max(POLL_NS,
				Math.min((System.nanoTime() - beganNs) / POLL_FRACTION, POLL_MAX_NS)));
			Thread.interrupted();
		}
	}

	/** TCP lets a socket connect to itself, if the kernel happens to give it that port. */
	private static boolean accepts(InetSocketAddress address) {
		try (SocketChannel socket = SocketChannel.open(address)) {
			return socket.socket().getLocalPort() != address.getPort();
		} catch (IOException | UnsupportedAddressTypeException e) {
			return false;
		}
	}

	/** Threads of a server that is half started must not keep it alive. */
	@Override
	public void mainThrew(Throwable thrown) {
		host.end(thrown);
	}

	/** Java prints the exception, and the server goes on. */
	@Override
	public void threadThrew(Thread thread, Throwable thrown) {
	}

	@Override
	public void endForThreads(Throwable thrown) {
		host.end(thrown);
	}
}
