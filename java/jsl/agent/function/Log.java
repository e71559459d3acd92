/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import jsl.agent.call.Call;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * System.out and System.err of an instance. Each line becomes a frame, with the request's id if
 * the thread serves a call. The rate is limited: a flood loses its older lines, and a notice
 * counts them. The monitor guards both streams.
 */
final class Log {
	private static final int STDOUT = 1;
	private static final int STDERR = 2;
	private static final int LINE_MAX = 8 << 10; /* JSL_RUNNER__LINE_MAX */
	private static final long NS_PER_BYTE = 1000;
	private static final int LINE_COST = 64; /* bytes, beside its text */
	private static final long BURST_BYTES = 1 << 20;
	private static final long RESUME_BYTES = 64 << 10;
	private static final int KEPT_MAX = 32; /* the last lines of a flood */
	private static final byte[] AGENT_FRAME = "\tat jsl.agent.".getBytes(StandardCharsets.UTF_8);

	private final Lines outLines = new Lines(STDOUT);
	private final Lines errLines = new Lines(STDERR);
	final PrintStream out = new PrintStream(outLines, false, StandardCharsets.UTF_8);
	final PrintStream err = new PrintStream(errLines, false, StandardCharsets.UTF_8);
	private final FrameWriter frames;
	private final ArrayDeque<Line> kept = new ArrayDeque<>(KEPT_MAX);
	private long dropped;
	private long budget = BURST_BYTES;
	private long refilledNs = System.nanoTime();
	private volatile boolean isSettled = true; /* nothing waits here */

	private static final class Line {
		final int stream;
		final byte[] requestId;
		final byte[] text;

		Line(int stream, byte[] requestId, byte[] text) {
			this.stream = stream;
			this.requestId = requestId;
			this.text = text;
		}
	}

	/** Cuts the bytes of one stream into lines. */
	private final class Lines extends OutputStream {
		private final int stream;
		private final byte[] line = new byte[LINE_MAX];
		private int length;
		private byte[] requestId = Call.EMPTY;

		Lines(int stream) {
			this.stream = stream;
		}

		@Override
		public void write(int b) {
			write(new byte[] {(byte)b}, 0, 1);
		}

		@Override
		public void write(byte[] bytes, int from, int count) {
			byte[] id = currentRequestId();

			synchronized (Log.this) {
				if (id != requestId)
					flush(); /* a line belongs to one call */
				requestId = id;
				isSettled = false;
				for (int i = from; i < from + count; i++)
					add(bytes[i]);
			}
		}

		private void add(byte b) {
			boolean startsCharacter = (b & 0xc0) != 0x80;

			if (b == '\n') {
				if (length > 0 && line[length - 1] == '\r')
					length--;
				endLine();
				return;
			}
			/* A character of UTF-8 has up to four bytes, which stay together. */
			if (length == LINE_MAX || length > LINE_MAX - 4 && startsCharacter)
				endLine();
			line[length++] = b;
		}

		private void endLine() {
			int n = AGENT_FRAME.length;

			if (length < n || !Arrays.equals(line, 0, n, AGENT_FRAME, 0, n))
				offer(stream, requestId, line, length);
			length = 0;
		}

		@Override
		public void flush() {
			synchronized (Log.this) {
				if (length > 0)
					endLine();
			}
		}
	}

	Log(FrameWriter frames) {
		this.frames = frames;
	}

	private static byte[] currentRequestId() {
		Thread thread = Thread.currentThread();
		Call call = thread instanceof Crew.Member ? ((Crew.Member)thread).call : null;

		return call == null ? Call.EMPTY : call.requestId;
	}

	/**
	 * The current thread has finished a call or the start. Send its unfinished lines, and the
	 * end of a flood. Returns normally even if the heap is full.
	 */
	void settle() {
		if (isSettled)
			return;
		try {
			settle(currentRequestId());
		} catch (OutOfMemoryError e) {
			/* the next call tries again */
		}
	}

	private synchronized void settle(byte[] requestId) {
		if (outLines.requestId == requestId)
			outLines.flush();
		if (errLines.requestId == requestId)
			errLines.flush();
		refill();
		if (budget > -BURST_BYTES)
			sendKept();
		isSettled = outLines.length == 0 && errLines.length == 0 && kept.isEmpty();
	}

	private void offer(int stream, byte[] requestId, byte[] text, int length) {
		refill();
		if (budget >= (kept.isEmpty() ? 0 : RESUME_BYTES)) {
			sendKept();
			send(stream, requestId, text, length);
			return;
		}
		if (kept.size() == KEPT_MAX) {
			kept.remove();
			dropped++;
		}
		kept.add(new Line(stream, requestId, Arrays.copyOf(text, length)));
	}

	private void refill() {
		long bytes = (System.nanoTime() - refilledNs) / NS_PER_BYTE;

		refilledNs += bytes * NS_PER_BYTE;
		budget = Math.min(budget + bytes, BURST_BYTES);
	}

	private void sendKept() {
		if (dropped > 0) {
			byte[] notice = ("jsl: dropped " + dropped + " lines, because the handler prints " +
				"more than 1 MB a second").getBytes(StandardCharsets.UTF_8);

			send(STDERR, Call.EMPTY, notice, notice.length);
			dropped = 0;
		}
		for (Line line; (line = kept.poll()) != null;)
			send(line.stream, line.requestId, line.text, line.text.length);
	}

	private void send(int stream, byte[] requestId, byte[] text, int length) {
		budget -= LINE_COST + length;
		synchronized (frames) {
			frames.begin(Frame.LOG);
			frames.putByte(Frame.STREAM, stream);
			frames.put(Frame.REQUEST_ID, requestId);
			frames.end(Frame.TEXT, text, length);
		}
	}
}
