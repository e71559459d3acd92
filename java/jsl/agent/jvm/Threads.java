/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.jvm;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/**
 * Counts threads, mainly to tell why one could not be started. The JVM gives the same error for
 * too many threads and for a stack that is too large.
 */
public final class Threads {
	private static long before;

	private Threads() {
	}

	/** The program starts: count its threads from here. */
	public static void countFromHere() {
		before = nextId();
	}

	/**
	 * True if there are so few threads that their number cannot be the reason: the program
	 * has started less than a quarter of the kernel's limit, and all processes together have
	 * less than half of it. Threads that have ended count, too, because others may have ended
	 * since the failure.
	 */
	public static boolean areFew() {
		long max = max();

		return nextId() - before < max / 4 && running() < max / 2;
	}

	/** The threads that Java code can see, those of the JDK included. */
	public static int alive() {
		ThreadGroup group = Thread.currentThread().getThreadGroup();

		while (group.getParent() != null)
			group = group.getParent();
		return group.activeCount();
	}

	/** Sleep for @ns, even if the program interrupts this thread. */
	public static void pause(long ns) {
		long endNs = System.nanoTime() + ns;

		for (long leftNs = ns; leftNs > 0; leftNs = endNs - System.nanoTime()) {
			LockSupport.parkNanos(leftNs);
			Thread.interrupted();
		}
	}

	/** The threads of all processes in the box. */
	private static int running() {
		String[] processes = new File("/proc").list();
		int n = 0;

		for (int i = 0; processes != null && i < processes.length; i++) {
			String[] threads = new File("/proc/" + processes[i] + "/task").list();

			n += threads == null ? 0 : threads.length;
		}
		return n;
	}

	/** Java numbers its threads. One with a name leaves the default names as they are. */
	private static long nextId() {
		return new Thread("").getId();
	}

	private static long max() {
		try {
			for (String line : Files.readAllLines(Path.of("/proc/self/limits")))
				if (line.startsWith("Max processes"))
					return Long.parseLong(line.split(" +")[2]);
		} catch (IOException | NumberFormatException e) {
			/* unlimited */
		}
		return 0;
	}
}
