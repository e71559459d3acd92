/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.jvm;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The recent times in which the runner has paused this JVM, which count against no timeout. jsl-box
 * writes them to a file before the JVM continues, because a frame could come too late. Ask only
 * when a timeout seems to have expired. The last heap dump counts as a pause too.
 */
public final class Pauses {
	private static final String NAME = ".pauses"; /* JSL_BOX_PAUSES */

	private static long dumpFromNs;
	private static long dumpToNs;

	private Pauses() {
	}

	public static synchronized void beginDump() {
		dumpFromNs = System.nanoTime();
		dumpToNs = Long.MAX_VALUE;
	}

	public static synchronized void endDump() {
		dumpToNs = System.nanoTime();
	}

	private static synchronized long dumpedSince(long beganNs) {
		return Math.max(Math.min(dumpToNs, System.nanoTime()) - Math.max(dumpFromNs, beganNs), 0);
	}

	/** Returns for how long the JVM was paused since the System.nanoTime() of @beganNs. */
	public static long since(long beganNs) {
		long pausedNs = dumpedSince(beganNs);

		try (InputStream in = new FileInputStream(new File(ClassPath.classes(), NAME))) {
			ByteBuffer times = ByteBuffer.wrap(in.readAllBytes()).order(ByteOrder.nativeOrder());

			while (times.remaining() >= 2 * Long.BYTES) {
				long fromNs = Math.max(times.getLong() * 1000, beganNs);

				pausedNs += Math.max(times.getLong() * 1000 - fromNs, 0);
			}
		} catch (IOException | OutOfMemoryError e) {
			/* there has been no pause, or the timeout has another cause */
		}
		return pausedNs;
	}
}
