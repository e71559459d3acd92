/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Sends the list that this JVM writes of the classes it loads (W35). The file loses its name
 * before the application runs, and its content when the runner can have no more use for it.
 */
public final class ClassList {
	private static final String PATH = "/tmp/.jsl-classes"; /* see command_java.c */
	private static final int PART_BYTES = 64 << 10;
	private static final long AFTER_START_NS = 90_000_000_000L;

	private static RandomAccessFile file; /* null: nothing is left to send */
	private static byte[] part;
	private static boolean hasStarted;
	private static long startedNs;

	private ClassList() {
	}

	/** Another kind of JVM may have ignored the option. */
	public static synchronized void open() throws IOException {
		File list = new File(PATH);

		if (!list.exists())
			return;
		file = new RandomAccessFile(list, "rw");
		part = new byte[PART_BYTES];
		if (!list.delete())
			close();
	}

	/** Call it before the frame STARTED. */
	public static synchronized void started(FrameWriter out) {
		hasStarted = true;
		startedNs = System.nanoTime();
		report(out);
	}

	/** Send the lines that are new. The caller must not hold the monitor of @out. */
	public static synchronized void report(FrameWriter out) {
		if (file == null || !hasStarted)
			return;
		try {
			for (int length = file.read(part); length > 0; length = file.read(part))
				send(out, length);
		} catch (IOException e) {
			close();
		}
		if (System.nanoTime() - startedNs > AFTER_START_NS)
			close();
	}

	private static void send(FrameWriter out, int length) {
		synchronized (out) {
			out.begin(Frame.CLASS_LIST);
			out.end(Frame.PART, part, length);
		}
	}

	/** The JVM keeps the file open, so only truncating it frees the memory. */
	public static synchronized void close() {
		try (RandomAccessFile closing = file) {
			file = null;
			part = null;
			if (closing != null)
				closing.setLength(0);
		} catch (IOException e) {
			/* the list only takes some space */
		}
	}
}
