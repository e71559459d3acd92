/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import jsl.agent.call.Call;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Reads the calls of an instance, as many with one read as have come. Only one thread uses it
 * at a time. Before a read that may block, it releases the answers that are held back.
 */
final class CallReader {
	private static final int BUFFER_BYTES = 16 << 10;
	private static final int READ_MAX = 64 << 10; /* the JDK allocates this much for a read */

	private final InputStream in;
	private final FrameWriter out;
	private final byte[] buffer = new byte[BUFFER_BYTES];
	private int at;
	private int end;
	private int left; /* bytes of the current frame */
	private int id;

	CallReader(InputStream in, FrameWriter out) {
		this.in = in;
		this.out = out;
	}

	/** True if a further call has begun to arrive. */
	boolean hasMore() {
		return at < end;
	}

	/** The number of the call or the SYNC that next() has begun to read. */
	int id() {
		return id;
	}

	/**
	 * The next call, or null for a SYNC. After an OutOfMemoryError, that call is lost and id()
	 * names it. Throws EOFException when the runner has closed the stream.
	 */
	Call next(Call.Host host) throws IOException {
		Call call;
		int type;

		do {
			skipRest();
			left = readInt();
			type = readByte();
		} while (type != Frame.CALL && type != Frame.SYNC);
		readByte(); /* the tag and the length of ID */
		readInt();
		id = readInt();
		if (type == Frame.SYNC)
			return null;
		call = new Call(host);
		call.id = id;
		while (left > 0) {
			int tag = readByte();

			call.field(tag, readBytes(readInt()));
		}
		return call;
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
