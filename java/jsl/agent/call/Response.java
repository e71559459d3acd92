/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

import java.io.IOException;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * The response of an HttpHandler or a server. It is buffered and sent as one frame, unless one of
 * the rules of W13 turns it into a stream first. A stream queues the bytes for which it has no
 * credit, and the thread that receives more credit sends them.
 *
 * The producer checks the length of the body. The monitor of the call guards all fields.
 */
public final class Response {
	public static final int SWITCHING_PROTOCOLS = 101;
	/** Without a flush, the writes of a handler are collected into frames of this size. */
	private static final int BATCH_BYTES = 48 << 10;
	private static final int BATCH_CAPACITY = BATCH_BYTES + Frame.DATA_MAX;
	private static final long END_DELAY_NS = 1_000_000_000;

	private final Call call;
	private final int code;
	private final long length;
	private final boolean isEventStream;
	private final ByteQueue queue = new ByteQueue();
	private byte[] headers;
	private long credit;
	private int backlog; /* bytes that are charged to Budget.BACKLOGS */
	private int keptCapacity; /* an empty queue releases a larger array */
	private volatile boolean isStreaming;
	private boolean endsLater;
	private long endAtNs;
	private boolean isComplete; /* the producer has called end() */
	private boolean isSent; /* the frame END has left */

	Response(Call call, int code, byte[] headers, long length) {
		this.call = call;
		this.code = code;
		this.headers = headers;
		this.length = length;
		isEventStream = length == Call.UNKNOWN_LENGTH && call.mayStream() &&
			ResponseHeaders.isEventStream(headers);
	}

	void begin() {
		if (isTunnel() || length > call.host.bodyMax())
			stream();
		else if (isEventStream)
			call.streams.watch(call);
	}

	public boolean isTunnel() {
		return code == SWITCHING_PROTOCOLS && call.has(Frame.CALL_WEBSOCKET);
	}

	public boolean isStreaming() {
		return isStreaming;
	}

	boolean isEventStream() {
		return isEventStream;
	}

	boolean isSent() {
		return isSent;
	}

	/** How many bytes offer() should get next. With 0, wait for the listener of the call. */
	public int room() {
		synchronized (call) {
			return isStreaming ? (int)Math.min(credit, Frame.DATA_MAX) : Frame.DATA_MAX;
		}
	}

	/** Add bytes without blocking. A stream sends them at once, and keeps no buffer. */
	public void offer(byte[] bytes, int from, int count) {
		synchronized (call) {
			if (call.isAlive() && !buffer(bytes, from, count))
				sendOrQueue(bytes, from, count);
		}
	}

	/** Add bytes, and block while the client is too slow for them. */
	public void write(byte[] bytes, int from, int count) throws IOException {
		synchronized (call) {
			if (call.upload != null) /* only a streamed call can be cancelled */
				call.checkAlive();
			if (buffer(bytes, from, count))
				return;
			call.checkAlive();
			keptCapacity = BATCH_CAPACITY;
			for (int at = from, part; at < from + count; at += part) {
				while (queue.size() >= BATCH_BYTES)
					call.await();
				part = Math.min(from + count - at, Frame.DATA_MAX);
				if (queue.size() + part < BATCH_BYTES)
					queue.add(bytes, at, part, BATCH_CAPACITY);
				else
					sendOrQueue(bytes, at, part);
			}
		}
	}

	/** The function has flushed its output. This never blocks. */
	public void flush() {
		synchronized (call) {
			if (call.has(Frame.CALL_FLUSH))
				stream();
			if (isStreaming)
				drain();
		}
	}

	/** Block until a stream has sent all bytes so far. */
	public void awaitSent() throws IOException {
		synchronized (call) {
			if (!isStreaming || isSent)
				return;
			call.checkAlive();
			drain();
			while (queue.size() > 0)
				call.await();
		}
	}

	/** The body is complete. The call ends when it has been sent. This never blocks. */
	public void end() {
		synchronized (call) {
			isComplete = true;
			if (isStreaming)
				drain();
			else
				call.answer(code, headers, queue.array(), queue.size());
		}
	}

	/** End a stream after a delay, unless end() or a failure of the call comes first. */
	public void endLater() {
		synchronized (call) {
			endsLater = true;
			endAtNs = System.nanoTime() + END_DELAY_NS;
			call.streams.watch(call);
		}
	}

	void stayedOpen() {
		if (!endsLater)
			stream();
		else if (System.nanoTime() - endAtNs >= 0)
			end();
		else
			call.streams.watch(call);
	}

	/** Buffer the bytes. Returns false if they belong to a stream, which may begin here. */
	private boolean buffer(byte[] bytes, int from, int count) {
		if (isStreaming || !mayBuffer((long)queue.size() + count)) {
			stream();
			return false;
		}
		if (length > 0 && !call.has(Frame.CALL_FLUSH))
			queue.reserve((int)length);
		queue.add(bytes, from, count, call.host.bodyMax());
		return true;
	}

	private boolean mayBuffer(long size) {
		if (size <= Frame.DATA_MAX)
			return true;
		if (size > call.host.bodyMax() || call.has(Frame.CALL_FLUSH))
			return false;
		return length != Call.UNKNOWN_LENGTH || call.responseMax() == call.host.bodyMax() ||
			!Budget.BACKLOGS.isSpent();
	}

	/** Send the head, unless that has happened or the call is over. */
	void stream() {
		FrameWriter out = call.streams.frames();

		if (isStreaming || !call.isAlive())
			return;
		headers = ResponseHeaders.withLength(headers, length);
		call.streams.register(call);
		synchronized (out) {
			out.begin(Frame.HEAD, call.id);
			out.putInt(Frame.CODE, code);
			out.put(Frame.HEADERS, headers);
			if (isEventStream)
				out.put(Frame.ENDLESS, Call.EMPTY);
			out.end();
		}
		isStreaming = true;
		headers = Call.EMPTY;
		setBacklog(queue.capacity());
	}

	void addCredit(long bytes) {
		credit += bytes;
		drain();
	}

	private void sendOrQueue(byte[] bytes, int from, int count) {
		int sent = queue.size() == 0 ? send(bytes, from, count) : 0;

		queue.add(bytes, from + sent, count - sent, BATCH_CAPACITY);
		drain();
	}

	private void drain() {
		if (!call.isAlive())
			return;
		while (queue.size() > 0 && credit > 0)
			queue.remove(send(queue.array(), queue.start(), queue.contiguous()));
		if (queue.size() > 0)
			return;
		setBacklog(0);
		if (queue.capacity() > keptCapacity)
			queue.release();
		if (isComplete && !isSent) {
			call.streams.frames().signal(Frame.END, call.id);
			isSent = true;
			call.finishIfDone();
		}
	}

	/** Send one frame within the credit. Returns the number of its bytes. */
	private int send(byte[] bytes, int from, int max) {
		FrameWriter out = call.streams.frames();
		int count = Math.min(max, room());

		if (count == 0)
			return 0;
		synchronized (out) {
			out.begin(Frame.DATA, call.id);
			out.put(Frame.BODY, bytes, from, count);
			out.end();
		}
		credit -= count;
		return count;
	}

	void discard() {
		queue.release();
		setBacklog(0);
	}

	private void setBacklog(int bytes) {
		if (bytes != backlog)
			Budget.BACKLOGS.charge(bytes - backlog);
		backlog = bytes;
	}
}
