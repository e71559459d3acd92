/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.util.LinkedList;
import java.util.Queue;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.jvm.Threads;

/**
 * Decides that an event stream stays open (W13). Some servers use that content type for a single
 * message. Such a response ends before the delay, and keeps the guarantees of a buffered one.
 * The timer also serves Response.endLater().
 */
final class EventTimer implements Runnable {
	private static final long DELAY_NS = 100_000_000;

	private final Queue<Entry> entries = new LinkedList<>(); /* the monitor guards it */

	private static final class Entry {
		final Call call;
		final long dueNs = System.nanoTime() + DELAY_NS;

		Entry(Call call) {
			this.call = call;
		}
	}

	synchronized void add(Call call) {
		entries.add(new Entry(call));
		notifyAll();
	}

	@Override
	public void run() {
		for (;;)
			expire(take());
	}

	private synchronized Entry take() {
		while (entries.isEmpty()) {
			try {
				wait();
			} catch (InterruptedException e) {
				/* only the function can have done this */
			}
		}
		return entries.remove();
	}

	private static void expire(Entry entry) {
		if (!entry.call.isAlive())
			return;
		Threads.pause(entry.dueNs - System.nanoTime());
		try {
			entry.call.stayedOpen();
		} catch (OutOfMemoryError e) {
			entry.call.damage(Failure.NO_MEMORY);
		}
		entry.call.wake();
	}
}
