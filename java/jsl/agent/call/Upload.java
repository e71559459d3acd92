/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * The stream that follows a request: its body, or the client's side of a WebSocket. The runner gets
 * credit only for bytes that the function has consumed, so the queue never exceeds the window. The
 * monitor of the call guards all fields.
 */
public final class Upload {
	private static final int WINDOW_MIN = 16 << 10;
	private static final int WINDOW_MAX = 512 << 10;
	/** The window doubles if half of it is consumed in this time, and is halved otherwise. */
	private static final long FAST_NS = 50_000_000;

	/** From Content-Length, or Call.UNKNOWN_LENGTH. */
	public final long length;
	private final Call call;
	private final ByteQueue queue = new ByteQueue();
	private Sink sink; /* null: the bytes wait for read() */
	private int window = WINDOW_MIN;
	private int granted; /* credit whose bytes have not been consumed */
	private long grantedNs;
	private long received;
	private boolean hasEnded; /* no more bytes are accepted */

	/** A consumer that never blocks. It is called with the monitor of the call. */
	public interface Sink {
		/** Returns how many of the bytes it has taken. */
		int take(byte[] bytes, int from, int count);
	}

	public Upload(Call call) {
		String header = call.has(Frame.CALL_WEBSOCKET) ? null : call.header("Content-Length");

		this.call = call;
		length = header == null ? Call.UNKNOWN_LENGTH
			: Ascii.number(header.getBytes(StandardCharsets.ISO_8859_1), 0, header.length(), 10);
	}

	/** Take the bytes of a frame DATA. A sink that keeps up gets them without a copy. */
	void receive(byte[] bytes, int from, int count) {
		int taken;

		if (hasEnded)
			return;
		received += count;
		if (length != Call.UNKNOWN_LENGTH && received > length) {
			failForLength();
			return;
		}
		taken = sink != null && queue.size() == 0 ? sink.take(bytes, from, count) : 0;
		queue.add(bytes, from + taken, count - taken, window);
		consumed(taken);
	}

	/** Take the frame END. */
	void receiveEnd() {
		if (!hasEnded && received < length)
			failForLength();
		hasEnded = true;
		call.finishIfDone();
	}

	private void failForLength() {
		call.fail(new Failure(Frame.RUN_NO_ANSWER,
			"The request body does not match its Content-Length of " + length + " bytes"));
	}

	/** Offer the queued bytes to @consumer, and later bytes as they arrive. */
	public void drainTo(Sink consumer) {
		synchronized (call) {
			sink = consumer;
			open();
			while (queue.size() > 0) {
				int offered = queue.contiguous();
				int taken = sink.take(queue.array(), queue.start(), offered);

				queue.remove(taken);
				consumed(taken);
				if (taken < offered)
					return;
			}
			call.finishIfDone();
		}
	}

	/** As InputStream.read(), with a positive @max. */
	public int read(byte[] to, int from, int max) throws IOException {
		synchronized (call) {
			int count;

			call.checkAlive();
			while (available() == 0 && !hasEnded)
				call.await();
			count = Math.min(max, queue.contiguous());
			System.arraycopy(queue.array(), queue.start(), to, from, count);
			queue.remove(count);
			consumed(count);
			return count > 0 ? count : -1;
		}
	}

	/** As InputStream.available(). */
	public int available() {
		synchronized (call) {
			open();
			return queue.size();
		}
	}

	/** True if no bytes are left to consume, also after a failure. */
	public boolean isDone() {
		synchronized (call) {
			return queue.size() == 0 && (hasEnded || received == length);
		}
	}

	/** Tell the runner that nobody reads the rest. The response is not affected. */
	public void stop() {
		synchronized (call) {
			if (!hasEnded)
				call.streams.frames().signal(Frame.STOP, call.id);
			discard();
			call.notifyAll();
			call.finishIfDone();
		}
	}

	void discard() {
		hasEnded = true;
		queue.release();
		resize(WINDOW_MIN);
	}

	/** The runner leaves the client's bytes untouched until the first credit. */
	private void open() {
		if (granted == 0 && !hasEnded)
			grant();
	}

	private void consumed(int count) {
		granted -= count;
		if (queue.size() == 0 && (queue.capacity() > window || call.has(Frame.CALL_WEBSOCKET)))
			queue.release();
		if (hasEnded || granted >= window / 2)
			return;
		if (System.nanoTime() - grantedNs > FAST_NS)
			resize(Math.max(window / 2, WINDOW_MIN));
		else if (!Budget.WINDOWS.isSpent())
			resize(Math.min(2 * window, WINDOW_MAX));
		grant();
	}

	private void resize(int bytes) {
		if (bytes != window)
			Budget.WINDOWS.charge(bytes - window);
		window = bytes;
	}

	private void grant() {
		FrameWriter out = call.streams.frames();

		synchronized (out) {
			out.begin(Frame.WINDOW, call.id);
			out.putInt(Frame.CREDIT, window - granted);
			out.end();
		}
		granted = window;
		grantedNs = System.nanoTime();
	}
}
