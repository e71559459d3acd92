/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

import java.io.File;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import jsl.agent.jvm.ClassPath;
import jsl.agent.jvm.Threads;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * The thread that samples the heap, sends the class list and serves captures. A request is a file
 * instead of a frame, because no thread reads frames while all handlers are busy. Without a
 * request, this thread allocates nothing.
 */
public final class Inspector extends Thread {
	/** An idle instance is frozen after a second, and its last sample must come before that. */
	private static final long INTERVAL_NS = 400_000_000;
	private static final int UNREPORTED_KB = 256;
	private static final byte[] SUCCESS = {};
	private static final byte[] NO_MEMORY =
		bytes("the JVM has run out of memory or threads; try again, or raise --memory-mb");

	private final FrameWriter out;
	private final File requestFile = new File(ClassPath.classes(), ".capture");
	private int reportedKb;
	private int servedId;

	public Inspector(FrameWriter out) {
		super("jsl-inspector");
		setDaemon(true);
		this.out = out;
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	@Override
	public void run() {
		for (;;) {
			try {
				reportHeap();
				ClassList.report(out);
				Threads.pause(INTERVAL_NS);
				if (requestFile.exists())
					serve(Request.read(requestFile));
			} catch (OutOfMemoryError e) {
				reportEnd(0, NO_MEMORY);
			} catch (SecurityException e) {
				return; /* the function has installed a security manager */
			}
		}
	}

	private void reportHeap() {
		Runtime runtime = Runtime.getRuntime();
		int usedKb = (int)((runtime.totalMemory() - runtime.freeMemory()) >> 10);

		if (Math.abs(usedKb - reportedKb) < UNREPORTED_KB)
			return;
		reportedKb = usedKb;
		synchronized (out) {
			out.begin(Frame.HEAP);
			out.putInt(Frame.USED_KB, usedKb);
			out.end();
		}
	}

	private void serve(Request request) {
		byte[] failure = SUCCESS;

		if (request == null || request.id == servedId)
			return;
		servedId = request.id;
		try {
			capture(request);
		} catch (OutOfMemoryError e) {
			failure = NO_MEMORY;
		} catch (Throwable e) {
			failure = bytes(e instanceof Obstacle ? e.getMessage() : e.toString());
		}
		reportEnd(request.id, failure);
	}

	private static void capture(Request request) throws Exception {
		request.checkWanted();
		try (OutputStream pipe = new FileOutputStream(request.pipe())) {
			if (request.kind == Request.HEAP_DUMP)
				HeapDump.write(request, pipe);
			else
				Profile.record(request, pipe);
		}
	}

	private void reportEnd(int id, byte[] failure) {
		synchronized (out) {
			out.begin(Frame.CAPTURED, id);
			out.put(Frame.MESSAGE, failure);
			out.end();
			out.flush();
		}
	}
}
