/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.protocol;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Sends the frames of a handler's JVM. Small frames need no memory, so a full heap can still
 * be reported. Several frames can share one write.
 *
 * The caller holds the monitor from begin() to end(). A frame counts only from end() on, so an
 * Error in between leaves no partial frame.
 */
public final class FrameWriter {
	private static final int BATCH_BYTES = 16 << 10; /* more than this is never held back */
	/** The JDK copies each write as a whole. A batch and a frame DATA fit into one. */
	private static final int WRITE_MAX = 96 << 10;

	private final OutputStream out;
	private byte[] buffer = new byte[2 * BATCH_BYTES];
	private int whole; /* bytes of complete frames */
	private int at;
	private volatile boolean holding;

	public FrameWriter(OutputStream out) {
		this.out = out;
	}

	public void begin(int type) {
		at = whole + Frame.HEAD_BYTES;
		buffer[at - 1] = (byte)type;
	}

	/** Begin a frame about the call with this @id. */
	public void begin(int type, int id) {
		begin(type);
		putInt(Frame.ID, id);
	}

	/** Send a frame whose only field is @id. */
	public synchronized void signal(int type, int id) {
		begin(type, id);
		end();
	}

	public void putByte(int tag, int value) {
		head(tag, 1, 1);
		buffer[at++] = (byte)value;
	}

	public void putInt(int tag, int value) {
		head(tag, Integer.BYTES, Integer.BYTES);
		setInt(at, value);
		at += Integer.BYTES;
	}

	public void put(int tag, byte[] value) {
		put(tag, value, 0, value.length);
	}

	public void put(int tag, byte[] value, int from, int length) {
		head(tag, length, length);
		System.arraycopy(value, from, buffer, at, length);
		at += length;
	}

	/** End the frame with a field that may be large. */
	public void end(int tag, byte[] value, int length) {
		if (length <= BATCH_BYTES) {
			put(tag, value, 0, length);
			end();
			return;
		}
		head(tag, length, 0);
		setInt(whole, at - whole - Integer.BYTES + length);
		write(buffer, at);
		whole = 0;
		write(value, length);
	}

	public void end() {
		setInt(whole, at - whole - Integer.BYTES);
		whole = at;
		if (!holding || whole > BATCH_BYTES)
			flush();
	}

	/** Hold frames back until release(), because more will follow soon. */
	public void hold() {
		holding = true;
	}

	public void release() {
		if (!holding)
			return;
		synchronized (this) {
			holding = false;
			flush();
		}
	}

	public synchronized void flush() {
		write(buffer, whole);
		whole = 0;
	}

	/** The head of a field of @length bytes. Make room for @room of them. */
	private void head(int tag, int length, int room) {
		if (buffer.length - at < Frame.HEAD_BYTES + room)
			buffer = Arrays.copyOf(buffer, at + room + BATCH_BYTES);
		buffer[at] = (byte)tag;
		setInt(at + 1, length);
		at += Frame.HEAD_BYTES;
	}

	private void setInt(int index, int value) {
		buffer[index] = (byte)(value >>> 24);
		buffer[index + 1] = (byte)(value >>> 16);
		buffer[index + 2] = (byte)(value >>> 8);
		buffer[index + 3] = (byte)value;
	}

	private void write(byte[] bytes, int length) {
		try {
			for (int from = 0; from < length; from += WRITE_MAX)
				out.write(bytes, from, Math.min(length - from, WRITE_MAX));
		} catch (IOException e) {
			Runtime.getRuntime().halt(1); /* nobody can get an answer any more */
		}
	}
}
