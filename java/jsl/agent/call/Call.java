/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import jsl.agent.protocol.Frame;

/**
 * One call of a handler: the request, and whether it has ended. It ends exactly once, with an
 * answer or a failure, and from any thread. A handler never sees this object, so the agent
 * can use its monitor.
 */
public final class Call {
	public static final byte[] EMPTY = new byte[0];

	/** An instance or a job: it takes the end of its calls. */
	public interface Host {
		/** The limit for the body of an answer, in bytes. */
		int bodyMax();

		/** The System.nanoTime() from which the time counts for a call that begins now. */
		long limitBeganNs();

		/** Send what the current thread has printed, so that it arrives before an answer. */
		void settleOutput();

		void answered(Call call, int code, byte[] headers, byte[] body, int length);

		void failed(Call call, Failure failure);

		/** The handler has returned, and @call is still open. */
		void leftOpen(Call call);

		/** No further call can succeed in this JVM. */
		void retire();
	}

	public final Host host;
	public int id;
	public byte[] requestId = EMPTY;
	public String method = "GET";
	public String target = "/";
	public byte[] headers = EMPTY; /* name NUL value NUL ... */
	public byte[] body = EMPTY;
	public boolean isJob;
	public boolean hasDeadline; /* the runner has sent it ahead, while all places were taken */
	public long startByNs;
	private volatile boolean ended;
	private volatile boolean failed;

	public Call(Host host) {
		this.host = host;
	}

	/** Take a field of the frame CALL. */
	public void field(int tag, byte[] value) {
		switch (tag) {
		case Frame.REQUEST_ID:
			requestId = value;
			break;
		case Frame.METHOD:
			method = new String(value, StandardCharsets.ISO_8859_1);
			break;
		case Frame.TARGET:
			target = new String(value, StandardCharsets.ISO_8859_1);
			break;
		case Frame.HEADERS:
			headers = value;
			break;
		case Frame.BODY:
			body = value;
			break;
		case Frame.START_BY:
			hasDeadline = true;
			startByNs = ByteBuffer.wrap(value).getLong();
			break;
		default:
			break;
		}
	}

	/** The headers: name, value, name, value and so on. */
	public String[] fields() {
		return fields(headers);
	}

	public static String[] fields(byte[] pairs) {
		return new String(pairs, StandardCharsets.ISO_8859_1).split("\0", -1);
	}

	/** The last value of a header among @fields, or null. */
	public static String header(String[] fields, String name) {
		String value = null;

		for (int i = 0; i + 1 < fields.length; i += 2)
			if (fields[i].equalsIgnoreCase(name))
				value = fields[i + 1];
		return value;
	}

	public String header(String name) {
		return header(fields(), name);
	}

	/** True if the body is a payload for Lambda, and there is no HTTP request to describe. */
	public boolean isInvoke() {
		return isJob || header("JSL-Invoke") != null;
	}

	/** The monitor makes this true as soon as the runner can know of the end. */
	public synchronized boolean hasEnded() {
		return ended;
	}

	/** Let @handler serve this call in the current thread. */
	public void run(Handler handler) throws Throwable {
		handler.serve(this);
		if (!ended)
			host.leftOpen(this);
	}

	/** run() has thrown. If the call has its answer already, only the output tells. */
	public void threw(Throwable thrown) {
		Failure failure = Failure.of(thrown);

		fail(failure);
		if (!failed)
			failure.print();
	}

	public synchronized void answer(int code, byte[] headers, byte[] body, int length) {
		if (ended)
			return;
		host.answered(this, code, headers, body, length);
		ended = true;
	}

	public synchronized void fail(Failure failure) {
		if (ended)
			return;
		host.failed(this, failure);
		failed = true;
		ended = true;
	}

	/** Fail the call, and let a new instance take the later ones. */
	public void damage(Failure failure) {
		host.retire();
		fail(failure);
	}

	/** Fail the call because no thread is left that could end it. */
	public void abandon() {
		fail(new Failure(Frame.RUN_NO_ANSWER, "The handler returned without a whole answer. " +
			"It must call sendResponseHeaders() and close()"));
	}
}
