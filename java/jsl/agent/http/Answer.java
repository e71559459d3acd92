/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.call.Response;
import jsl.agent.protocol.Frame;

/**
 * Checks the answer of an HttpHandler, and is the stream of its body. The exceptions have the
 * texts of the JDK's server. The monitor of the call guards all fields.
 *
 * The call ends at close(). It also ends when the body has its announced length and the
 * handler has returned. An incomplete answer fails the call only after the handler has
 * returned: try-with-resources closes first, and the exception that follows is the cause.
 * For the same reason, the end of a stream of unknown length waits briefly for that return.
 */
public final class Answer extends OutputStream {
	static final int NO_CODE = -1;
	public static final int HEADERS_MAX = 64 << 10; /* JSL_RUNNER__HEADERS_MAX */
	public static final String HEADERS_TOO_LONG =
		"The headers of the answer exceed " + (HEADERS_MAX >> 10) + " KB";
	private static final int FIRST_BYTES = 256; /* of the headers */

	private final Call call;
	private int code = NO_CODE;
	private Response response; /* null until begin() */
	private long announced;
	private long length;
	private byte[] single; /* for write(int) */
	private int writers; /* threads that wait for the client in write() */
	private volatile boolean closed;
	private boolean isSent;
	private boolean hasReturned;

	/** A write to the answer to HEAD. */
	static final class NoBody extends IOException {
		private static final long serialVersionUID = 1;

		NoBody() {
			super("stream closed");
		}

		@Override
		public String toString() {
			return "java.io.IOException: " + getMessage();
		}
	}

	public Answer(Call call) {
		this.call = call;
	}

	int code() {
		synchronized (call) {
			return code;
		}
	}

	public boolean isClosed() {
		return closed;
	}

	/**
	 * As HttpExchange.sendResponseHeaders().
	 *
	 * @param fields may be null
	 */
	public void begin(int status, Map<String, List<String>> fields, long size) throws IOException {
		boolean hasBody = size != -1 && status >= 200 && status != 204 && status != 304 &&
			!call.method.equals("HEAD");

		synchronized (call) {
			if (response != null)
				throw new IOException("headers already sent");
			checkOpen();
			if (hasBody && size < 0)
				throw new IllegalArgumentException("Content-Length: " + size);
			if (hasBody)
				checkLimit(size);
			announced = !hasBody ? 0 : size == 0 ? Call.UNKNOWN_LENGTH : size;
			response =
				call.respond(status, fields == null ? Call.EMPTY : encode(fields), announced);
			code = status;
			if (!hasBody)
				close();
		}
	}

	/** The gateway checks the text. Only NUL cannot get there. */
	private byte[] encode(Map<String, List<String>> fields) throws IOException {
		StringBuilder block = new StringBuilder(FIRST_BYTES);

		for (Map.Entry<String, List<String>> field : fields.entrySet()) {
			for (String value : field.getValue()) {
				String name = field.getKey();

				if (name.indexOf(0) >= 0 || value.indexOf(0) >= 0)
					throw refuse(Frame.RUN_NO_ANSWER, "A header of the answer contains NUL");
				if (name.length() + value.length() + 2 > HEADERS_MAX - block.length())
					throw refuse(Frame.RUN_TOO_LONG, HEADERS_TOO_LONG);
				block.append(name).append('\0').append(value).append('\0');
			}
		}
		return block.toString().getBytes(StandardCharsets.ISO_8859_1);
	}

	private void checkLimit(long size) throws IOException {
		if (size > call.responseMax())
			throw refuse(Frame.RUN_TOO_LONG, bodyTooLong(call.responseMax()));
	}

	public static String bodyTooLong(long max) {
		return "The body of the answer exceeds " + (max >> 10) + " KB";
	}

	/** Fail the call. Returns the exception for the handler. */
	private IOException refuse(int outcome, String message) {
		closed = true;
		call.fail(new Failure(outcome, message));
		return new IOException(message);
	}

	private void checkBegun() throws IOException {
		if (response == null)
			throw new IOException("response headers not sent yet");
	}

	private void checkOpen() throws IOException {
		if (closed)
			throw isSent && call.method.equals("HEAD") ? new NoBody()
				: new IOException("stream closed");
	}

	@Override
	public void write(int b) throws IOException {
		synchronized (call) {
			if (single == null)
				single = new byte[1];
			single[0] = (byte)b;
			write(single, 0, 1);
		}
	}

	@Override
	public void write(byte[] bytes, int from, int count) throws IOException {
		synchronized (call) {
			checkBegun();
			Objects.checkFromIndexSize(from, count, bytes.length);
			if (count == 0)
				return;
			checkOpen();
			if (announced != Call.UNKNOWN_LENGTH && count > announced - length)
				throw new IOException("too many bytes to write to stream");
			checkLimit(length + count);
			writers++;
			try {
				response.write(bytes, from, count);
			} finally {
				writers--;
			}
			length += count;
			if (length == announced)
				response.awaitSent();
			settle();
		}
	}

	/** A complete response needs no stream, unless the handler may still read the request. */
	@Override
	public void flush() throws IOException {
		synchronized (call) {
			checkBegun();
			if (closed || isSent)
				return;
			if (call.has(Frame.CALL_FLUSH) && length == announced && call.upload == null) {
				send();
				return;
			}
			response.flush();
			response.awaitSent();
		}
	}

	@Override
	public void close() throws IOException {
		synchronized (call) {
			checkBegun();
			if (closed)
				return;
			if (length < announced) {
				giveUp();
				throw new IOException("insufficient bytes written to stream");
			}
			if (writers > 0)
				throw refuse(Frame.RUN_NO_ANSWER,
					"The handler closed the response while another thread was writing to it");
			response.awaitSent();
			if (announced == Call.UNKNOWN_LENGTH && response.isStreaming() && !hasReturned) {
				announced = length;
				response.endLater();
			} else {
				send();
			}
			closed = true;
		}
	}

	/** The exchange is closed: an answer that is incomplete now stays so. */
	void giveUp() {
		synchronized (call) {
			closed = true;
			call.release();
			settle();
		}
	}

	/** The handler has returned without an exception. */
	void returned() {
		synchronized (call) {
			hasReturned = true;
			settle();
		}
	}

	private void settle() {
		if (!hasReturned || isSent)
			return;
		if (response != null && length == announced)
			send();
		else if (closed)
			call.fail(new Failure(Frame.RUN_NO_ANSWER, defect()));
	}

	private void send() {
		response.end();
		isSent = true;
	}

	private String defect() {
		if (response == null)
			return "The handler closed the exchange without calling sendResponseHeaders()";
		if (announced == Call.UNKNOWN_LENGTH)
			return "The handler's own output stream did not close the body";
		return "The handler announced a body of " + announced + " bytes, and wrote " + length;
	}
}
