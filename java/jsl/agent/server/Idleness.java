/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.util.Map;
import jsl.agent.program.MainThread;

/**
 * Tells a server that has started, perhaps on the wrong port, from one that is still starting
 * (W13). It counts samples of the threads instead of time, so a suspended or starved start is not
 * idle.
 */
final class Idleness {
	private static final long SAMPLE_NS = 250_000_000;
	private static final int IDLE_SAMPLES = 8;
	private static final int FINISHED_SAMPLES = 40;
	/** Native methods of the JDK and of Netty that wait for a client, a task or a timer. */
	private static final String[] WAITING_METHODS =
		{"accept", "epollWait", "park", "sleep", "takeVirtualThread", "wait"};

	private long sampledNs = System.nanoTime();
	private int idle; /* consecutive samples in which no thread was computing */
	private int finished; /* … and nothing suggested that the start would continue */

	/** Take a sample if one is due. */
	void sample() {
		if (System.nanoTime() - sampledNs < SAMPLE_NS)
			return;
		idle++;
		finished++;
		for (Map.Entry<Thread, StackTraceElement[]> e : Thread.getAllStackTraces().entrySet())
			if (e.getKey() != Thread.currentThread() && e.getValue().length > 0)
				judge(e.getKey(), e.getValue()[0]);
		if (finished > 0 && finished % IDLE_SAMPLES == 0 && hasDependency())
			finished = 0;
		sampledNs = System.nanoTime();
	}

	/** A sleeping main() counts only after a longer time, because it may be a short pause. */
	boolean isIdle() {
		return finished >= IDLE_SAMPLES || idle >= FINISHED_SAMPLES;
	}

	boolean hasFinishedStarting() {
		return finished >= FINISHED_SAMPLES;
	}

	/**
	 * True if the server only waits for clients at this moment (V4). Unlike sample(), this counts
	 * native code and I/O as work, because a migration spends most of its time there.
	 */
	static boolean isAtRest() {
		for (Map.Entry<Thread, StackTraceElement[]> e : Thread.getAllStackTraces().entrySet()) {
			if (e.getKey() == Thread.currentThread() || e.getValue().length == 0)
				continue;
			if (isAtWork(e.getKey(), e.getValue()[0]))
				return false;
		}
		return !Sockets.hasOpenConnection();
	}

	/** True if another thread is running Java code. */
	static boolean isComputing() {
		for (StackTraceElement[] stack : Thread.getAllStackTraces().values())
			if (stack.length > 0 && !stack[0].isNativeMethod())
				return true;
		return false;
	}

	private static boolean isAtWork(Thread thread, StackTraceElement top) {
		String method = top.getMethodName();

		if (!top.isNativeMethod() || willContinue(thread, method) ||
				method.startsWith("waitForProcess"))
			return true;
		for (String prefix : WAITING_METHODS)
			if (method.startsWith(prefix))
				return false;
		return true;
	}

	private void judge(Thread thread, StackTraceElement top) {
		if (!top.isNativeMethod())
			idle = finished = 0;
		else if (willContinue(thread, top.getMethodName()))
			finished = 0;
	}

	private static boolean willContinue(Thread thread, String method) {
		if (thread instanceof MainThread)
			return thread.getState() != Thread.State.WAITING && !method.startsWith("accept");
		return !thread.isDaemon() && method.startsWith("sleep");
	}

	/** The server may be waiting for a database migration, for example. */
	private static boolean hasDependency() {
		return Sockets.hasConnection() || ProcessHandle.current().children().count() > 0;
	}
}
