/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import jsl.agent.jvm.Pauses;
import jsl.agent.jvm.Threads;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/** Probes the health path of a ready server periodically. The runner judges the results. */
final class HealthCheck extends Thread {
	private static final long INTERVAL_NS = 2_000_000_000;

	private final Probe probe;
	private final FrameWriter out;
	private volatile boolean isExcused;

	HealthCheck(Probe probe, FrameWriter out) {
		super("jsl-health");
		setDaemon(true);
		this.probe = probe;
		this.out = out;
	}

	/** Repeat the current or next probe if it fails, because a sleep may use up its timeout. */
	void excuseNext() {
		isExcused = true;
	}

	@Override
	public void run() {
		for (;;) {
			Threads.pause(INTERVAL_NS);
			report(checkAcrossSleep());
		}
	}

	private int checkAcrossSleep() {
		long beganNs = System.nanoTime();
		int result = check();

		if (result == Probe.UNANSWERED && Pauses.since(beganNs) > 0)
			isExcused = true;
		if (!isExcused)
			return result;
		isExcused = false;
		return Probe.isSuccess(result) ? result : check();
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
