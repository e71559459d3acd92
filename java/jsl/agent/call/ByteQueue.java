/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

/** A ring buffer that grows on demand. Its bytes start at index 0 until some are removed. */
final class ByteQueue {
	private byte[] array = Call.EMPTY;
	private int start;
	private int size;

	byte[] array() {
		return array;
	}

	/** The index of the oldest byte in array(). */
	int start() {
		return start;
	}

	/** The number of bytes from start() on, before the ring wraps around. */
	int contiguous() {
		return Math.min(size, array.length - start);
	}

	int size() {
		return size;
	}

	int capacity() {
		return array.length;
	}

	void reserve(int capacity) {
		byte[] larger;
		int first = contiguous();

		if (capacity <= array.length)
			return;
		larger = new byte[capacity];
		System.arraycopy(array, start, larger, 0, first);
		System.arraycopy(array, 0, larger, first, size - first);
		array = larger;
		start = 0;
	}

	/** Append bytes. The array grows beyond @usualMax only as far as they need. */
	void add(byte[] bytes, int from, int count, int usualMax) {
		int end;
		int first;

		if (count > array.length - size)
			reserve(Math.max(size + count, Math.min(2 * array.length, usualMax)));
		end = wrap(start + size);
		first = Math.min(count, array.length - end);
		System.arraycopy(bytes, from, array, end, first);
		if (first < count)
			System.arraycopy(bytes, from + first, array, 0, count - first);
		size += count;
	}

	void remove(int count) {
		size -= count;
		start = size == 0 ? 0 : wrap(start + count);
	}

	/** Drop the bytes and their array. */
	void release() {
		array = Call.EMPTY;
		start = size = 0;
	}

	private int wrap(int index) {
		return index < array.length ? index : index - array.length;
	}
}
