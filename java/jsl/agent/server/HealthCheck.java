/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import jsl.agent.jvm.Threads;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/** Probes the health path of a ready server periodically. The runner judges the results. */
final class HealthCheck extends Thread {
	private static final long INTERVAL_NS = 2_000_000_000;

	private final Probe probe;
	private final FrameWriter out;

	HealthCheck(Probe probe, FrameWriter out) {
		super("jsl-health");
		setDaemon(true);
		this.probe = probe;
		this.out = out;
	}

	@Override
	public void run() {
		for (;;) {
			Threads.pause(INTERVAL_NS);
			report(check());
		}
	}

	private int check() {
		try {
			return probe.send(System.nanoTime() + Probe.TIMEOUT_NS);
		} catch (OutOfMemoryError e) {
			return Probe.UNANSWERED;
		}
	}

	private void report(int result) {
		synchronized (out) {
			out.begin(Frame.PROBED);
			out.putInt(Frame.PROBE, result);
			out.end();
			out.flush();
		}
	}
}
