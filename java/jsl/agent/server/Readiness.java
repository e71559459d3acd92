/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import jsl.agent.jvm.Threads;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Waits until a server is ready (W13). Many servers open their port before they load the
 * application, so a probe follows the port test. The runner limits the time, and uses the reported
 * progress to explain a failed start.
 */
public final class Readiness {
	private static final byte[][] LOOPBACKS =
		{{127, 0, 0, 1}, {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}};
	private static final long POLL_NS = 5_000_000;
	/** Polling takes CPU time from a long start, so the pause grows to this part of it. */
	private static final int POLL_FRACTION = 100;
	private static final long POLL_MAX_NS = 50_000_000;
	private static final int POLLS_PER_LOOK = 50; /* for other ports, which costs more */
	private static final int POLLS_PER_PROBE = 10; /* the server may log each failed probe */
	private static final long SURVIVAL_NS = 2_000_000_000;

	private final Server.Host host;
	private final FrameWriter out;
	private final int port;
	private final String target; /* null: no probe */
	private final long startByNs;
	private final long beganNs = System.nanoTime();
	private Probe healthProbe; /* null: no health path, or the port is not open yet */
	private HealthCheck healthCheck; /* null: none is running */

	Readiness(Server.Host host, int port, Deployment deployment) {
		this.host = host;
		out = host.frames();
		this.port = port;
		target = deployment.probeTarget;
		startByNs = deployment.startByNs;
	}

	/** Call this before main(), which may exit at once. */
	void begin() {
		report(port, 0, Probe.NONE);
	}

	/** Returns the address of the server when it is ready. */
	InetSocketAddress await() throws IOException {
		InetSocketAddress address = awaitPort();

		if (Probe.ANY.equals(target))
			return awaitReaction(address);
		if (target != null)
			awaitSuccess(address);
		reportReady();
		return address;
	}

	/** Keep checking the health path of the ready server, if it has one. */
	public void keepChecking() {
		if (healthProbe == null)
			return;
		healthCheck = new HealthCheck(healthProbe, out);
		healthCheck.start();
	}

	/** The JVM is about to be suspended, which must not count as a failed health check. */
	public void expectSleep() {
		if (healthCheck != null)
			healthCheck.excuseNext();
	}

	/** Give a probed server time to fail in the rest of its start, within the startup timeout. */
	public void awaitSurvival() {
		if (target != null)
			Threads.pause(Math.min(SURVIVAL_NS, (startByNs - System.nanoTime()) / 2));
	}

	/** A server may well open other ports before its own. */
	private InetSocketAddress awaitPort() throws IOException {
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
				report(port, other, Probe.NONE);
			reported = other;
			Threads.pause(pollNs());
		}
	}

	/** Closing the port also resets the probe's connection, which does not count as a reaction. */
	private InetSocketAddress awaitReaction(InetSocketAddress first) throws IOException {
		for (InetSocketAddress address = first;; address = awaitPort()) {
			int result;

			report(port, 0, Probe.UNANSWERED);
			result = new Probe(address, target).sendAndWait(host);
			if (result == Probe.UNANSWERED)
				return address;
			if (result != Probe.REFUSED && (result != Probe.CLOSED || accepts(address))) {
				reportReady();
				return address;
			}
			report(port, 0, result);
		}
	}

	private void awaitSuccess(InetSocketAddress address) {
		healthProbe = new Probe(address, target);
		report(port, 0, Probe.UNANSWERED);
		for (;;) {
			int result = healthProbe.send(System.nanoTime() + Probe.TIMEOUT_NS);

			if (Probe.isSuccess(result))
				return;
			report(port, 0, result);
			Threads.pause(POLLS_PER_PROBE * pollNs());
		}
	}

	private long pollNs() {
		return Math.max(POLL_NS,
			Math.min((System.nanoTime() - beganNs) / POLL_FRACTION, POLL_MAX_NS));
	}

	/** TCP lets a socket connect to itself, if the kernel happens to give it that port. */
	private static boolean accepts(InetSocketAddress address) {
		try (SocketChannel socket = SocketChannel.open(address)) {
			return socket.socket().getLocalPort() != address.getPort();
		} catch (IOException | UnsupportedAddressTypeException e) {
			return false;
		}
	}

	private void reportReady() {
		report(0, 0, Probe.NONE);
	}

	/** A port of 0 stands for none. */
	private void report(int awaited, int other, int probe) {
		synchronized (out) {
			out.begin(Frame.AWAITS);
			out.putInt(Frame.PORT, awaited);
			out.putInt(Frame.OTHER_PORT, other);
			out.putInt(Frame.PROBE, probe);
			out.end();
		}
	}
}
