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
 * when a timeout seems to have expired.
 */
public final class Pauses {
	private static final String NAME = ".pauses"; /* JSL_BOX_PAUSES */

	private Pauses() {
	}

	/** Returns for how long the JVM was paused since the System.nanoTime() of @beganNs. */
	public static long since(long beganNs) {
		String classes = System.getProperty("java.class.path", "").split(File.pathSeparator, 2)[0];
		long pausedNs = 0;

		try (InputStream in = new FileInputStream(new File(classes, NAME))) {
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
