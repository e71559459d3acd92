/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import jsl.agent.call.Call;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Reads the frames of an instance, as many with one read as have come. Only one thread uses it
 * at a time. Before a read that may block, it releases the answers that are held back.
 */
final class CallReader {
	private static final int BUFFER_BYTES = 16 << 10;
	private static final int READ_MAX = 64 << 10; /* the JDK allocates this much for a read */
	private static final int DATA_HEAD_BYTES = 19; /* of a frame DATA, before its bytes */

	private final InputStream in;
	private final FrameWriter out;
	private byte[] buffer = new byte[BUFFER_BYTES];
	private int at;
	private int end;
	private int left; /* bytes of the current frame */
	private int id;

	CallReader(InputStream in, FrameWriter out) {
		this.in = in;
		this.out = out;
	}

	/** True if a further frame has begun to arrive. */
	boolean hasMore() {
		return at < end;
	}

	/** True if no further frame is in the buffer or in the pipe. */
	boolean isQuiet() throws IOException {
		return !hasMore() && in.available() == 0;
	}

	/** The first field of the current frame. */
	int id() {
		return id;
	}

	/**
	 * Skip the rest of the current frame, and return the type of the next one. This allocates
	 * nothing. Throws EOFException when the runner has closed the stream.
	 */
	int next() throws IOException {
		int type;

		skipRest();
		left = readInt();
		type = readByte();
		if (left > 0)
			id = readNumber();
		return type;
	}

	/** Read a field of four bytes. */
	int readNumber() throws IOException {
		readByte(); /* its tag and its length */
		readInt();
		return readInt();
	}

	/** Read the rest of a frame CALL. */
	Call readCall(Call.Host host) throws IOException {
		Call call = new Call(host);

		call.id = id;
		while (left > 0) {
			int tag = readByte();

			call.field(tag, readBytes(readInt()));
		}
		return call;
	}

	/** Pass the bytes of a frame DATA to @call, in one piece. */
	void readData(Call call) throws IOException {
		int length;

		readByte();
		length = readInt();
		if (end - at < length)
			gather(length);
		call.receiveData(buffer, at, length);
		advance(length);
	}

	/**
	 * Read until the buffer starts with the next @length bytes. It stops after the head of the next
	 * frame, so a series of large frames needs one read each and moves nothing.
	 */
	private void gather(int length) throws IOException {
		if (buffer.length < length + DATA_HEAD_BYTES)
			buffer = Arrays.copyOf(buffer, Frame.DATA_MAX + DATA_HEAD_BYTES);
		System.arraycopy(buffer, at, buffer, 0, end - at);
		end -= at;
		at = 0;
		while (end < length)
			end += read(buffer, end, length + DATA_HEAD_BYTES - end);
	}

	private void skipRest() throws IOException {
		while (left > 0) {
			if (at == end)
				fill();
			advance(Math.min(left, end - at));
		}
	}

	private int readByte() throws IOException {
		if (at == end)
			fill();
		left--;
		return buffer[at++] & 255;
	}

	private int readInt() throws IOException {
		return readByte() << 24 | readByte() << 16 | readByte() << 8 | readByte();
	}

	private byte[] readBytes(int length) throws IOException {
		byte[] value = length == 0 ? Call.EMPTY : new byte[length];
		int have = Math.min(length, end - at);

		System.arraycopy(buffer, at, value, 0, have);
		advance(have);
		while (have < length) {
			int n = read(value, have, Math.min(length - have, READ_MAX));

			have += n;
			left -= n;
		}
		return value;
	}

	private void advance(int n) {
		at += n;
		left -= n;
	}

	private void fill() throws IOException {
		end = read(buffer, 0, buffer.length);
		at = 0;
	}

	private int read(byte[] to, int from, int max) throws IOException {
		int n;

		out.release();
		n = in.read(to, from, max);
		if (n < 0)
			throw new EOFException();
		return n;
	}
}
