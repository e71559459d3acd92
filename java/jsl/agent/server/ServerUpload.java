/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import jsl.agent.call.Call;
import jsl.agent.call.Upload;
import jsl.agent.protocol.Frame;

/**
 * Writes the upload of a call to the server without blocking: as a body of known length, in chunks,
 * or as the client's side of a tunnel. The thread that reads the pipe writes each frame at once,
 * and the collector continues only after the socket was full. The monitor of the call guards all
 * fields.
 */
final class ServerUpload implements Upload.Sink {
	private static final byte[] LINE_END = {'\r', '\n'};
	/* The parts of a chunk. */
	private static final int SIZE = 0;
	private static final int BYTES = 1;
	private static final int END = 2;

	private final Call call;
	private final SocketChannel socket;
	private final ByteBuffer[] chunk; /* null: the bytes need no framing */
	private int chunkLeft; /* bytes that the current chunk has announced and not sent */
	private boolean isFull; /* the socket */
	private boolean isEnding;
	private volatile boolean hasFailed;

	ServerUpload(Call call, SocketChannel socket) {
		ByteBuffer none = ByteBuffer.wrap(Call.EMPTY);

		this.call = call;
		this.socket = socket;
		chunk = call.upload.length != Call.UNKNOWN_LENGTH || call.has(Frame.CALL_WEBSOCKET) ? null
			: new ByteBuffer[] {none, none, ByteBuffer.wrap(LINE_END).position(LINE_END.length)};
	}

	/** The selector has found the socket writable. */
	void resume() {
		synchronized (call) {
			isFull = false;
		}
	}

	/** Write what is queued, and then the end. Returns true if that has to wait for resume(). */
	boolean write() {
		synchronized (call) {
			try {
				if (!isFull && !hasFailed)
					writeQueued();
			} catch (IOException e) {
				hasFailed = true;
			}
			if (hasFailed) /* the response may still arrive */
				call.upload.stop();
			return isFull && !hasFailed;
		}
	}

	boolean hasFailed() {
		return hasFailed;
	}

	/** True if the server has received the whole request. */
	boolean isSent() {
		synchronized (call) {
			return isEnding && !isFull && !hasFailed;
		}
	}

	/** An upload that has failed gets no last chunk, so the server sees that it is incomplete. */
	private void writeQueued() throws IOException {
		if (!endChunk())
			return;
		call.upload.drainTo(this);
		if (isFull || isEnding || !call.isAlive() || !call.upload.isDone())
			return;
		isEnding = true;
		if (chunk != null)
			writeChunk(Call.EMPTY, 0, 0);
		else if (call.has(Frame.CALL_WEBSOCKET))
			socket.shutdownOutput();
	}

	@Override
	public int take(byte[] bytes, int from, int count) {
		int taken = 0;

		try {
			while (taken < count && !isFull && !hasFailed) {
				int part = Math.min(count - taken, Frame.DATA_MAX); /* the JDK copies all of it */

				taken += chunk != null ? writeChunk(bytes, from + taken, part)
					: writePlain(bytes, from + taken, part);
			}
		} catch (IOException e) {
			hasFailed = true;
		}
		return taken;
	}

	private int writePlain(byte[] bytes, int from, int count) throws IOException {
		int written = socket.write(ByteBuffer.wrap(bytes, from, count));

		isFull = written < count;
		return written;
	}

	/** Begin or continue a chunk, with one system call. Returns how many @bytes have left. */
	private int writeChunk(byte[] bytes, int from, int count) throws IOException {
		int last;
		int written;

		if (!endChunk())
			return 0;
		if (chunkLeft == 0) {
			chunkLeft = count;
			chunk[SIZE] = ByteBuffer.wrap(
				(Integer.toHexString(count) + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
			chunk[END].rewind();
		}
		chunk[BYTES] = ByteBuffer.wrap(bytes, from, Math.min(count, chunkLeft));
		last = count < chunkLeft ? BYTES : END;
		socket.write(chunk, 0, last + 1);
		isFull = chunk[last].hasRemaining();
		written = chunk[BYTES].position() - from;
		chunkLeft -= written;
		return written;
	}

	/** Write the framing that is left after the bytes of a chunk. Returns false if some remains. */
	private boolean endChunk() throws IOException {
		if (chunk != null && chunkLeft == 0 && chunk[END].hasRemaining()) {
			socket.write(chunk);
			isFull = chunk[END].hasRemaining();
		}
		return !isFull;
	}
}
