/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.SortedSet;
import jsl.agent.handler.NoHandler;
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
	private static final byte[] IPV4 = {127, 0, 0, 1};
	private static final byte[] IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
	private static final long POLL_NS = 5_000_000;
	/** Polling takes CPU time from a long start, so the pause grows to this part of it. */
	private static final int POLL_FRACTION = 100;
	private static final long POLL_MAX_NS = 50_000_000;
	private static final int POLLS_PER_LOOK = 50; /* for other ports, which costs more */
	private static final int POLLS_PER_PROBE = 10; /* the server may log each failed probe */
	private static final long SURVIVAL_NS = 2_000_000_000;
	private static final int REST_SAMPLES = 3;
	private static final long CALM_SAMPLE_NS = 100_000_000;
	private static final int CALM_SAMPLES = 30;
	private static final int CALM_BUSY_MAX = 3; /* of these samples */
	private static final int DEFAULT_START_MS = 60_000;
	private static final int NOT_FOUND = 404;

	private final Server.Host host;
	private final FrameWriter out;
	private final int port;
	private final String target; /* null: no probe */
	private final int healthPort; /* 0: the server's port */
	private final Idleness idleness = new Idleness();
	private final boolean mayFailEarly;
	private final boolean settles;
	private final long startByNs;
	private final long beganNs = System.nanoTime();
	private volatile boolean hasMainReturned;
	private Probe healthProbe; /* null: no health path, or the port is not open yet */
	private HealthCheck healthCheck; /* null: none is running */

	Readiness(Server.Host host, int port, Deployment deployment) {
		this.host = host;
		out = host.frames();
		this.port = port;
		target = deployment.probeTarget;
		healthPort = deployment.healthPort;
		mayFailEarly = deployment.isCandidate && deployment.startMs <= DEFAULT_START_MS;
		settles = deployment.settles;
		startByNs = deployment.startByNs;
	}

	/** Call this before main(), which may exit at once. */
	void begin() {
		report(port, 0, Probe.NONE);
	}

	/** Returns the address of the server when it is ready. */
	InetSocketAddress await() throws IOException, NoHandler {
		InetSocketAddress address = awaitPort();

		if (Probe.ANY.equals(target)) {
			address = awaitReaction(address);
		} else {
			if (target != null)
				awaitSuccess(healthPort != 0 ? awaitHealthPort() : address);
			report(0, 0, Probe.NONE);
		}
		if (settles && healthProbe == null)
			awaitRest();
		return address;
	}

	/**
	 * Without a port, a start has ended when main() has returned or the service hardly computes.
	 * The service then has to live for three seconds. A loop in main() with a backlog never calms
	 * down, so the wait ends before the startup timeout.
	 */
	void awaitCalm() {
		long endNs = beganNs + (startByNs - beganNs) * 3 / 4;
		int samples = 0;
		int busy = 0;

		while (samples++ < CALM_SAMPLES && endNs - System.nanoTime() > 0) {
			Threads.pause(CALM_SAMPLE_NS);
			if (!hasMainReturned && Idleness.isComputing() && ++busy > CALM_BUSY_MAX)
				samples = busy = 0;
		}
	}

	void mainReturned() {
		hasMainReturned = true;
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
			Threads.pause(survivalNs());
	}

	private long survivalNs() {
		return Math.min(SURVIVAL_NS, (startByNs - System.nanoTime()) / 2);
	}

	/**
	 * Like awaitSurvival(), but calls are held meanwhile, so it returns when the start has ended.
	 * One sample could miss a task that is on its way from one thread to another.
	 */
	private void awaitRest() {
		long endNs = System.nanoTime() + survivalNs();
		int quiet = 0;

		while (endNs - System.nanoTime() > 0) {
			quiet = Idleness.isAtRest() ? quiet + 1 : 0;
			if (quiet == REST_SAMPLES)
				return;
			Threads.pause(quiet > 0 ? POLL_NS : pollNs());
		}
	}

	/** A server may well open other ports before its own. */
	private InetSocketAddress awaitPort() throws IOException, NoHandler {
		int reported = 0;

		for (long polls = 1;; polls++) {
			int other = polls % POLLS_PER_LOOK == 0 ? otherPort(port, healthPort) : reported;
			InetSocketAddress address = find(port);
			boolean wasIdle = idleness.isIdle();

			if (address != null)
				return address;
			if (other != 0)
				checkOtherPort(other);
			if (other != reported || idleness.isIdle() != wasIdle)
				report(port, other, Probe.NONE);
			reported = other;
			Threads.pause(pollNs());
		}
	}

	/** This is a guess, so a stored version or a raised startup timeout gets the whole time. */
	private void checkOtherPort(int other) throws NoHandler {
		idleness.sample();
		if (idleness.hasFinishedStarting() && mayFailEarly && other != port &&
				other < Sockets.FIRST_EPHEMERAL_PORT)
			throw NoHandler.wrongPort(other, port);
	}

	/** The open port that is most likely meant instead of @wanted, other than @known; or 0. */
	private static int otherPort(int wanted, int known) {
		SortedSet<Integer> ports = Sockets.listeningPorts();

		if (ports.contains(wanted))
			return wanted; /* at another address */
		ports.remove(known);
		return ports.isEmpty() ? 0 : ports.first();
	}

	/** Closing the port also resets the probe's connection, which does not count as a reaction. */
	private InetSocketAddress awaitReaction(InetSocketAddress first) throws IOException, NoHandler {
		for (InetSocketAddress address = first;; address = awaitPort()) {
			int result;

			report(port, 0, Probe.UNANSWERED);
			result = new Probe(address, "OPTIONS", target).sendAndWait(host);
			if (result == Probe.UNANSWERED)
				return address;
			if (result != Probe.REFUSED && (result != Probe.CLOSED || accepts(address))) {
				report(0, 0, speaksHttp(address, result) ? Probe.NONE : result);
				return address;
			}
			report(port, 0, result);
		}
	}

	/** Some HTTP servers cannot parse the target "*", so they get a second chance. */
	private static boolean speaksHttp(InetSocketAddress address, int result) {
		if (result != Probe.CLOSED && result != Probe.MALFORMED)
			return Probe.isStatus(result);
		return Probe.isStatus(
			new Probe(address, "OPTIONS", "/").send(System.nanoTime() + Probe.TIMEOUT_NS));
	}

	private InetSocketAddress awaitHealthPort() throws IOException {
		for (;;) {
			InetSocketAddress address = find(healthPort);

			if (address != null)
				return address;
			report(port, 0, Probe.REFUSED);
			Threads.pause(pollNs());
		}
	}

	private void awaitSuccess(InetSocketAddress address) {
		healthProbe = new Probe(address, "GET", target);
		report(port, 0, Probe.UNANSWERED);
		for (;;) {
			int result = healthProbe.send(System.nanoTime() + Probe.TIMEOUT_NS);

			if (Probe.isSuccess(result))
				return;
			report(port, result == NOT_FOUND && healthPort == 0 ? otherPort(0, port) : 0, result);
			Threads.pause(POLLS_PER_PROBE * pollNs());
		}
	}

	/**
	 * The loopback address at which @wanted is open, or null. A server on both addresses must
	 * always see IPv4 clients, even if it has opened its port between the first two attempts.
	 */
	private static InetSocketAddress find(int wanted) throws IOException {
		InetSocketAddress ipv4 = new InetSocketAddress(InetAddress.getByAddress(IPV4), wanted);
		InetSocketAddress ipv6 = new InetSocketAddress(InetAddress.getByAddress(IPV6), wanted);

		if (accepts(ipv4))
			return ipv4;
		if (!accepts(ipv6))
			return null;
		return accepts(ipv4) ? ipv4 : ipv6;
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

	/** A port of 0 stands for none, so the server is ready if @awaited is 0. */
	private void report(int awaited, int other, int probe) {
		synchronized (out) {
			out.begin(Frame.AWAITS);
			out.putInt(Frame.PORT, awaited);
			out.putInt(Frame.OTHER_PORT, other);
			out.putInt(Frame.PROBE, probe);
			out.putInt(Frame.IDLE, idleness.isIdle() ? 1 : 0);
			out.end();
		}
	}
}
