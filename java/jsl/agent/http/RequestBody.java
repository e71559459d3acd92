/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Objects;

/** A buffered request body. As in the JDK's server, closing the answer closes it too. */
final class RequestBody extends InputStream {
	private final byte[] bytes;
	private final Answer answer;
	private int at;
	private boolean closed;

	RequestBody(byte[] bytes, Answer answer) {
		this.bytes = bytes;
		this.answer = answer;
	}

	private int left() throws IOException {
		if (closed || answer.isClosed())
			throw new IOException("Stream is closed");
		return bytes.length - at;
	}

	@Override
	public int read() throws IOException {
		return left() == 0 ? -1 : bytes[at++] & 255;
	}

	@Override
	public int read(byte[] to, int from, int max) throws IOException {
		int n = Math.min(left(), max);

		Objects.checkFromIndexSize(from, max, to.length);
		if (n == 0)
			return max == 0 ? 0 : -1;
		System.arraycopy(bytes, at, to, from, n);
		at += n;
		return n;
	}

	/** The inherited method allocates 8 KB even for an empty body. */
	@Override
	public byte[] readAllBytes() throws IOException {
		int from = at;

		at += left();
		return Arrays.copyOfRange(bytes, from, at);
	}

	@Override
	public int available() {
		return closed ? 0 : bytes.length - at;
	}

	@Override
	public void close() {
		closed = true;
	}
}
