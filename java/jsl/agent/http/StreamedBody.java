/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import jsl.agent.call.Upload;

/**
 * A request body that a handler reads as it arrives. If the body is incomplete or the call has
 * ended, a read throws an exception instead of reporting the end.
 */
public final class StreamedBody extends InputStream {
	private final Upload upload;
	private final byte[] single = new byte[1];
	private volatile boolean closed;

	public StreamedBody(Upload upload) {
		this.upload = upload;
	}

	@Override
	public int read() throws IOException {
		return read(single, 0, 1) < 0 ? -1 : single[0] & 255;
	}

	@Override
	public int read(byte[] to, int from, int max) throws IOException {
		int count;

		Objects.checkFromIndexSize(from, max, to.length);
		count = max == 0 ? 0 : upload.read(to, from, max);
		if (closed) /* perhaps by another thread, during the read */
			throw new IOException("Stream is closed");
		return count;
	}

	@Override
	public int available() {
		return upload.available();
	}

	@Override
	public void close() {
		closed = true;
		upload.stop();
	}
}
