/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import jsl.agent.call.Ascii;
import jsl.agent.call.Call;
import jsl.agent.protocol.Frame;

/**
 * A call as a request of HTTP/1.1. The agent sets the framing itself. A streamed body is not part
 * of this object; see ServerUpload.
 */
final class ServerRequest {
	/** The usual servers read twice as much at once. */
	private static final int SMALL_BYTES = 4 << 10;
	private static final int WRITE_MAX = 64 << 10; /* the JDK copies each write as a whole */
	private static final int OWN_BYTES = 128; /* room for the text that is added here */

	final Call call;
	final boolean isRemote; /* see Origin */
	final long beganNs = System.nanoTime();
	private byte[] head; /* with the body, if that is small */
	private byte[] rest;
	private int length; /* of the head */
	private int sent;

	/** A line break would let one call pose as two. The gateway never sends one. */
	static final class Invalid extends Exception {
		private static final long serialVersionUID = 1;

		Invalid() {
			super("The request has a line break in its method, its target or a header");
		}
	}

	ServerRequest(Call call, boolean isRemote) throws Invalid {
		byte[] inline = call.body.length <= SMALL_BYTES ? call.body : Call.EMPTY;

		this.call = call;
		this.isRemote = isRemote;
		rest = inline == call.body ? Call.EMPTY : call.body;
		/* Each NUL of the headers becomes two bytes. */
		head = new byte[call.method.length() + call.target.length() + 2 * call.headers.length +
			OWN_BYTES + inline.length];
		put(call.method);
		put(" ");
		put(call.target);
		put(" HTTP/1.1");
		endLine();
		putHeaders(call.headers);
		endLine();
		System.arraycopy(inline, 0, head, length, inline.length);
		length += inline.length;
	}

	private void putHeaders(byte[] pairs) throws Invalid {
		boolean hasHost = false;
		boolean hasBody = call.body.length > 0;

		for (int name = 0, value, next; name < pairs.length; name = next) {
			value = Ascii.find(pairs, name, pairs.length, 0) + 1;
			next = Ascii.find(pairs, value, pairs.length, 0) + 1;
			hasHost |= Ascii.is(pairs, name, value - 1, "host");
			if (Ascii.is(pairs, name, value - 1, "content-length") ||
					Ascii.is(pairs, name, value - 1, "transfer-encoding")) {
				hasBody = true;
				continue;
			}
			if (!Ascii.is(pairs, name, value - 1, Origin.LOCAL_HEADER))
				putHeader(pairs, name, value, next - 1);
		}
		if (!hasHost)
			putLine("Host: localhost");
		putFraming(hasBody);
	}

	/**
	 * Frameworks take the client from X-Forwarded-For, which names localhost if an untrusted proxy
	 * or a calling function runs on the gateway's machine.
	 */
	private void putHeader(byte[] pairs, int name, int value, int end) throws Invalid {
		put(pairs, name, value - 1);
		put(": ");
		if (isRemote && Ascii.is(pairs, name, value - 1, "x-forwarded-for") &&
				Origin.isLocalhost(pairs, value, end))
			put(Origin.REMOTE_IPV4);
		else
			put(pairs, value, end);
		endLine();
	}

	private void putFraming(boolean hasBody) throws Invalid {
		if (call.has(Frame.CALL_WEBSOCKET)) {
			putLine("Upgrade: websocket");
			putLine("Connection: Upgrade");
		} else if (call.upload != null) {
			putLine(call.upload.length == Call.UNKNOWN_LENGTH ? "Transfer-Encoding: chunked"
				: "Content-Length: " + call.upload.length);
		} else if (hasBody) {
			putLine("Content-Length: " + call.body.length);
		}
	}

	private void putLine(String line) throws Invalid {
		put(line);
		endLine();
	}

	private void put(String text) throws Invalid {
		for (int i = 0; i < text.length(); i++)
			head[length++] = check((byte)text.charAt(i));
	}

	private void put(byte[] bytes, int from, int to) throws Invalid {
		for (int i = from; i < to; i++)
			check(bytes[i]);
		System.arraycopy(bytes, from, head, length, to - from);
		length += to - from;
	}

	private static byte check(byte b) throws Invalid {
		if (b == '\r' || b == '\n')
			throw new Invalid();
		return b;
	}

	private void endLine() {
		head[length++] = '\r';
		head[length++] = '\n';
	}

	boolean hasStreamedBody() {
		return call.upload != null && !call.has(Frame.CALL_WEBSOCKET);
	}

	boolean isSmall() {
		return length + rest.length <= SMALL_BYTES && !hasStreamedBody();
	}

	boolean isSent() {
		return sent == length + rest.length;
	}

	/** Free the bytes of a request that has been sent, because its response may last for hours. */
	void release() {
		head = rest = call.headers = call.body = Call.EMPTY;
		sent = length = 0;
	}

	void rewind() {
		sent = 0;
	}

	/** Write as much as @socket takes now. */
	void writeTo(SocketChannel socket) throws IOException {
		while (!isSent()) {
			ByteBuffer part = sent < length ? part(head, sent, length)
				: part(rest, sent - length, rest.length);

			sent += socket.write(part);
			if (part.hasRemaining())
				return;
		}
	}

	private static ByteBuffer part(byte[] bytes, int from, int to) {
		return ByteBuffer.wrap(bytes, from, Math.min(to - from, WRITE_MAX));
	}
}
