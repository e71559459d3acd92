/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.HashMap;
import java.util.Map;
import jsl.agent.jvm.Environment;
import jsl.agent.program.Entry;
import jsl.agent.program.Launch;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.FrameWriter;

/**
 * A program that serves HTTP on $PORT (W13). Its main() runs as that of any program. The thread
 * here waits until the server is ready, and then passes the calls on. The agent's threads are
 * daemons, so the JVM ends with the last thread of the program. A background service without a
 * port (W29) is a server that never gets a call.
 */
public final class Server extends Thread implements Launch.Watcher {
	private static final String[] PORT_VARIABLES =
		{"PORT", "SERVER_PORT", "QUARKUS_HTTP_PORT", "MICRONAUT_SERVER_PORT"};

	/** An instance or a job. */
	public interface Host {
		FrameWriter frames();

		/** Take the standard streams. It is called before main(). */
		void enter() throws IOException;

		/** True if the runner has stopped waiting for a response to the probe. */
		boolean countsAsReady() throws IOException;

		/** The server is ready: pass the calls to @client (null: none come). It never returns. */
		void serve(ServerClient client, Readiness readiness) throws IOException;

		/** The server cannot go on because of @thrown. It never returns. */
		void end(Throwable thrown);
	}

	private final Host host;
	private final int port;
	private final Deployment deployment;
	private final Readiness readiness;

	/** @param wanted the port, unless it is taken; 0: any */
	public Server(Host host, int wanted, Deployment deployment) throws IOException {
		super("jsl-server");
		setDaemon(true);
		this.host = host;
		this.deployment = deployment;
		port = freePort(wanted);
		readiness = new Readiness(host, port, deployment);
	}

	public void setVariables() throws Throwable {
		setVariables(port, deployment);
	}

	public static void setVariables(int port, Deployment deployment) throws Throwable {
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
		if (!deployment.isPortless)
			readiness.begin();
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

	@Override
	public void run() {
		try {
			if (deployment.isPortless) {
				readiness.awaitCalm();
				host.serve(null, readiness);
			} else {
				host.serve(new ServerClient(readiness.await(), host, deployment), readiness);
			}
		} catch (Throwable e) {
			host.end(e);
		}
	}

	public void mainReturned() {
		readiness.mainReturned();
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
