/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;

/** Bytes in memory, up to a limit. A write beyond the limit throws a JsonException. */
public final class Buffer extends OutputStream {
	/** The limit of a buffer that only the heap bounds. */
	public static final int ANY_LENGTH = Integer.MAX_VALUE - 8;
	private static final int FIRST_BYTES = 128;

	private final int max;
	private byte[] bytes;
	private int length;
	private boolean hasOverflowed;

	public Buffer(int max) {
		this.max = max;
		bytes = new byte[Math.min(FIRST_BYTES, max)];
	}

	/** The array that begins with the content. */
	public byte[] bytes() {
		return bytes;
	}

	public int length() {
		return length;
	}

	public byte[] toArray() {
		return Arrays.copyOf(bytes, length);
	}

	public boolean hasOverflowed() {
		return hasOverflowed;
	}

	private void grow(int count) {
		if (count > max - length) {
			hasOverflowed = true;
			throw new JsonException("the answer exceeds " + max + " bytes");
		}
		bytes = Arrays.copyOf(bytes, (int)Math.min(Math.max(length + count, 2L * length), max));
	}

	@Override
	public void write(int b) {
		if (length == bytes.length)
			grow(1);
		bytes[length++] = (byte)b;
	}

	@Override
	public void write(byte[] from, int offset, int count) {
		Objects.checkFromIndexSize(offset, count, from.length);
		if (count > bytes.length - length)
			grow(count);
		System.arraycopy(from, offset, bytes, length, count);
		length += count;
	}
}
