/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

/** A part of the heap that all streams share, so that clients cannot fill the heap (W13). */
public final class Budget {
	/** For the growth of the windows of uploads. */
	static final Budget WINDOWS = new Budget(16);
	/** For the bytes that responses have buffered before they became streams. */
	static final Budget BACKLOGS = new Budget(8);

	private long leftBytes;

	private Budget(int heapDivisor) {
		leftBytes = Runtime.getRuntime().maxMemory() / heapDivisor;
	}

	synchronized boolean isSpent() {
		return leftBytes <= 0;
	}

	/** A negative number of @bytes is a refund. */
	synchronized void charge(int bytes) {
		leftBytes -= bytes;
	}
}
