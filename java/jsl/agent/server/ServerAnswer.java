/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.net.ProtocolException;
import java.util.Arrays;
import jsl.agent.call.Ascii;
import jsl.agent.call.Call;
import jsl.agent.call.Response;
import jsl.agent.http.Answer;

/**
 * Parses the answers on one connection to a server (RFC 9112), in pieces of any size. It does no
 * I/O and stores no body. The bytes after an accepted WebSocket handshake count as a body that ends
 * with the connection. The gateway checks the names and values of headers. Other clients see the
 * messages of the exceptions, so these quote nothing of the answer.
 */
final class ServerAnswer {
	private static final int FIRST_BYTES = 512;
	private static final int UNKNOWN = -1;
	/* The places in a line such as "HTTP/1.1 200 OK". */
	private static final int MINOR_AT = 7;
	private static final int CODE_AT = 9;
	private static final int CODE_END = 12;

	private enum State { STATUS, HEADER, BODY, TO_CLOSE, SIZE, CHUNK, CHUNK_END, TRAILER, WHOLE }

	/** The answer exceeds a limit. */
	static final class TooLong extends ProtocolException {
		private static final long serialVersionUID = 1;

		TooLong(String message) {
			super(message);
		}
	}

	private State state;
	private boolean isForHead;
	private boolean isForHandshake;
	private long bodyMax;
	private boolean hasBegun;
	/** The headers so far as name NUL value NUL, and behind them the line that is being read. */
	private byte[] text = new byte[FIRST_BYTES];
	private int lineAt;
	private int lineEnd;
	private int code;
	private boolean closes;
	private boolean isChunked;
	private boolean hasLocation;
	private boolean namesWebSocket; /* in the header Upgrade */
	private long length; /* that the head announces */
	private long left; /* bytes of the body or the chunk */
	private long total; /* bytes of the body so far */
	private int decoded;

	/** Expect the answer to the next request. */
	void reset(boolean forHead, boolean forHandshake, long max) {
		state = State.STATUS;
		isForHead = forHead;
		isForHandshake = forHandshake;
		bodyMax = max;
		hasBegun = false;
		lineAt = lineEnd = 0;
		total = 0;
	}

	/**
	 * Take the first @count of @bytes. Returns how many belong to this answer. Afterwards @bytes
	 * starts with the decoded() bytes of the body that were among them.
	 */
	int add(byte[] bytes, int count) throws ProtocolException {
		int at = 0;

		decoded = 0;
		hasBegun = true;
		while (at < count && state != State.WHOLE)
			at = state == State.BODY || state == State.CHUNK || state == State.TO_CLOSE
				? addBody(bytes, at, count) : addLine(bytes, at, count);
		return at;
	}

	boolean hasBegun() {
		return hasBegun;
	}

	boolean hasHead() {
		return state != State.STATUS && state != State.HEADER;
	}

	boolean isWhole() {
		return state == State.WHOLE;
	}

	/** True if the end of the connection completes the answer. */
	boolean endsAtClose() {
		return state == State.TO_CLOSE;
	}

	/**
	 * Simple servers answer HEAD with a body, which would reach the next call. A server that has
	 * refused a handshake may no longer parse HTTP on this connection.
	 */
	boolean keepsConnection() {
		return !closes && !isForHead && !isForHandshake;
	}

	boolean hasLocation() {
		return hasLocation;
	}

	int code() {
		return code;
	}

	byte[] headers() {
		return Arrays.copyOf(text, lineAt);
	}

	int decoded() {
		return decoded;
	}

	/** The length of the body according to the head, or Call.UNKNOWN_LENGTH. */
	long length() {
		return length;
	}

	private static ProtocolException malformed(String defect) {
		return new ProtocolException("The server's answer " + defect);
	}

	private int addBody(byte[] bytes, int from, int to) throws TooLong {
		int count = state == State.TO_CLOSE ? to - from : (int)Math.min(to - from, left);

		checkLimit(count);
		if (from != decoded)
			System.arraycopy(bytes, from, bytes, decoded, count);
		decoded += count;
		total += count;
		if (state == State.TO_CLOSE)
			return to;
		left -= count;
		if (left == 0)
			state = state == State.BODY ? State.WHOLE : State.CHUNK_END;
		return from + count;
	}

	private void checkLimit(long count) throws TooLong {
		if (count > bodyMax - total)
			throw new TooLong(Answer.bodyTooLong(bodyMax));
	}

	/** A header is never longer as a pair than as a line, whose line feed is kept for that. */
	private int addLine(byte[] bytes, int from, int to) throws ProtocolException {
		int feed = Ascii.find(bytes, from, to, '\n');
		int count = Math.min(feed + 1, to) - from;
		int end;

		if (count > Answer.HEADERS_MAX - lineEnd)
			throw new TooLong(Answer.HEADERS_TOO_LONG);
		if (count > text.length - lineEnd)
			text = Arrays.copyOf(text, 2 * (lineEnd + count));
		System.arraycopy(bytes, from, text, lineEnd, count);
		lineEnd += count;
		if (feed < to) {
			end = lineEnd - 1;
			takeLine(lineAt, end > lineAt && text[end - 1] == '\r' ? end - 1 : end);
			lineEnd = lineAt;
		}
		return from + count;
	}

	private void takeLine(int from, int to) throws ProtocolException {
		switch (state) {
		case STATUS:
			takeStatus(from, to);
			break;
		case HEADER:
			if (from < to)
				takeHeader(from, to);
			else
				endHead();
			break;
		case SIZE:
			takeSize(from, to);
			break;
		case CHUNK_END:
			if (from < to)
				throw malformed("has a chunk that is longer than its size");
			state = State.SIZE;
			break;
		default: /* trailers are dropped */
			if (from == to)
				state = State.WHOLE;
			break;
		}
	}

	private void takeStatus(int from, int to) throws ProtocolException {
		boolean isHttp = to - from >= CODE_END &&
			Ascii.is(text, from, from + MINOR_AT, "http/1.") && text[from + CODE_AT - 1] == ' ' &&
			(to - from == CODE_END || text[from + CODE_END] == ' ');

		code = isHttp ? (int)Ascii.number(text, from + CODE_AT, from + CODE_END, 10) : UNKNOWN;
		if (code < 100)
			throw malformed("is not HTTP/1.1. The server must serve plain HTTP, without TLS");
		if (code == Response.SWITCHING_PROTOCOLS && !isForHandshake)
			throw malformed("switches the protocol, which a function cannot do");
		closes = text[from + MINOR_AT] == '0';
		isChunked = hasLocation = namesWebSocket = false;
		left = UNKNOWN;
		state = State.HEADER;
	}

	/** Turn the line into a pair, in its place. */
	private void takeHeader(int from, int to) throws ProtocolException {
		int colon = Ascii.find(text, from, to, ':');
		int value = Ascii.skipBlanks(text, colon + 1, to);
		int end = Ascii.dropBlanks(text, value, to);

		if (colon == to || colon == from || Ascii.isBlank(text[from]) ||
				Ascii.find(text, from, to, 0) < to)
			throw malformed("has a malformed header");
		if (Ascii.is(text, from, colon, "transfer-encoding")) {
			if (!Ascii.is(text, value, end, "chunked"))
				throw malformed("has a Transfer-Encoding other than chunked");
			isChunked = true;
			return;
		}
		if (Ascii.is(text, from, colon, "connection")) /* the gateway drops it, and what it names */
			closes |= listsClose(value, end);
		if (Ascii.is(text, from, colon, "content-length"))
			takeLength(Ascii.number(text, value, end, 10));
		hasLocation |= Ascii.is(text, from, colon, "location");
		if (Ascii.is(text, from, colon, "upgrade"))
			namesWebSocket = Ascii.is(text, value, end, "websocket");
		text[colon] = 0;
		System.arraycopy(text, value, text, colon + 1, end - value);
		lineAt = colon + 1 + end - value;
		text[lineAt++] = 0;
	}

	private boolean listsClose(int from, int to) {
		for (int comma; from < to; from = Ascii.skipBlanks(text, comma + 1, to)) {
			comma = Ascii.find(text, from, to, ',');
			if (Ascii.is(text, from, Ascii.dropBlanks(text, from, comma), "close"))
				return true;
		}
		return false;
	}

	private void takeLength(long announced) throws ProtocolException {
		if (announced < 0 || left != UNKNOWN && left != announced)
			throw malformed("has an invalid Content-Length");
		left = announced;
	}

	private void endHead() throws ProtocolException {
		length = Call.UNKNOWN_LENGTH;
		if (code == Response.SWITCHING_PROTOCOLS) {
			if (!namesWebSocket)
				throw malformed("has the status 101 without the header Upgrade: websocket");
			state = State.TO_CLOSE;
		} else if (code < 200) { /* the real answer follows */
			lineAt = 0;
			state = State.STATUS;
		} else if (isForHead || code == 204 || code == 304) {
			length = 0;
			state = State.WHOLE;
		} else if (isChunked) {
			state = State.SIZE;
		} else if (left == UNKNOWN) {
			state = State.TO_CLOSE;
		} else {
			checkLimit(left);
			length = left;
			state = left == 0 ? State.WHOLE : State.BODY;
		}
	}

	private void takeSize(int from, int to) throws ProtocolException {
		int extension = Ascii.find(text, from, to, ';');

		left = Ascii.number(text, from, Ascii.dropBlanks(text, from, extension), 16);
		if (left < 0)
			throw malformed("has a chunk without a valid size");
		checkLimit(left);
		state = left == 0 ? State.TRAILER : State.CHUNK;
	}
}
