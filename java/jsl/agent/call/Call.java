/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import jsl.agent.protocol.Frame;

/**
 * One call of a handler: the request, and whether it has ended. It ends exactly once, with an
 * answer or a failure, and from any thread. A handler never sees this object, so the agent
 * can use its monitor.
 *
 * Monitors are taken in this order: the listener's, the call's, the FrameWriter's.
 */
public final class Call {
	public static final byte[] EMPTY = new byte[0];
	public static final long UNKNOWN_LENGTH = -1;
	private static final String CANCELLED =
		"The client has disconnected, or the stream has reached a limit";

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

	/** Serves a streamed call without a thread that waits for it. */
	public interface Listener {
		/** The streams of @call may have new credit or bytes, or the call may have ended. */
		void changed(Call call);
	}

	public final Host host;
	public StreamHost streams; /* null for a job */
	public volatile Listener listener; /* may be null */
	public int id;
	public byte[] requestId = EMPTY;
	public String method = "GET";
	public String target = "/";
	public byte[] headers = EMPTY; /* name NUL value NUL ... */
	public byte[] body = EMPTY;
	public Upload upload; /* null unless a stream follows the request */
	public boolean isJob;
	public boolean hasDeadline; /* the runner has sent it ahead, while all places were taken */
	public long startByNs;
	/* The monitor of the FrameWriter guards these three. */
	public Integer key; /* the id of a streamed call; boxed, so that its end needs no memory */
	public boolean hasPlace;
	public boolean isDetached;
	private int flags;
	private Response response; /* null until respond() */
	private boolean isRunning; /* a thread is in the handler */
	private volatile boolean isCancelled;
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
		case Frame.FLAGS:
			flags = Frame.u32(value);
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

	/** True if the call has one of these flags of the frame CALL. */
	public boolean has(int wanted) {
		return (flags & wanted) != 0;
	}

	boolean mayStream() {
		return has(Frame.CALL_MAY_STREAM | Frame.CALL_FLUSH);
	}

	public void forbidStreamedResponse() {
		flags &= ~(Frame.CALL_MAY_STREAM | Frame.CALL_FLUSH);
	}

	/** The limit for the body of the response, in bytes. */
	public long responseMax() {
		return mayStream() && !has(Frame.CALL_BOUNDED) ? Ascii.NUMBER_MAX - 1 : host.bodyMax();
	}

	/** True if the response is a stream, or becomes one by staying open. */
	public synchronized boolean isLongLived() {
		return response != null && (response.isStreaming() || response.isEventStream());
	}

	/** False after the end of the call, and as soon as the runner has cancelled it. */
	public boolean isAlive() {
		return !ended && !isCancelled;
	}

	/** The monitor makes this true as soon as the runner can know of the end. */
	public synchronized boolean hasEnded() {
		return ended;
	}

	/** Let @handler serve this call in the current thread. */
	public void run(Handler handler) throws Throwable {
		synchronized (this) {
			if (ended)
				return;
			isRunning = true;
		}
		handler.serve(this);
		if (!ended)
			release();
		if (!ended)
			host.leftOpen(this);
	}

	/** The handler has returned or closed its exchange, so a cancelled call can end. */
	public synchronized void release() {
		isRunning = false;
		if (isCancelled)
			fail(new Failure(Frame.RUN_NO_ANSWER, CANCELLED));
	}

	/** run() has thrown. If the call has its answer already, only the output tells. */
	public void threw(Throwable thrown) {
		Failure failure = Failure.of(thrown);

		fail(failure);
		if (!failed)
			failure.print();
	}

	/** Begin a response whose body follows. @length is at most responseMax(), or unknown. */
	public synchronized Response respond(int code, byte[] headers, long length) {
		response = new Response(this, code, headers, length);
		response.begin();
		return response;
	}

	public synchronized void answer(int code, byte[] headers, byte[] body, int length) {
		if (isCancelled)
			release();
		if (ended)
			return;
		host.answered(this, code, headers, body, length);
		end();
	}

	public synchronized void fail(Failure failure) {
		if (ended)
			return;
		host.failed(this, failure);
		failed = true;
		end();
	}

	/** A streamed call ends with its response, but a tunnel only with both directions. */
	void finishIfDone() {
		if (ended || response == null || !response.isSent() ||
				response.isTunnel() && !upload.isDone())
			return;
		streams.finished(this);
		end();
	}

	private void end() {
		ended = true;
		if (upload != null)
			upload.discard();
		if (response != null)
			response.discard();
		if (upload != null || response != null && response.isStreaming())
			notifyAll();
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

	/** Take a frame DATA. After this and the next four methods, the caller invokes wake(). */
	public synchronized void receiveData(byte[] bytes, int from, int count) {
		upload.receive(bytes, from, count);
	}

	public synchronized void receiveEnd() {
		upload.receiveEnd();
	}

	public synchronized void receiveCredit(int bytes) {
		response.addCredit(Integer.toUnsignedLong(bytes));
	}

	/** Reads and writes fail from now on. A running handler keeps its place until it notices. */
	public synchronized void cancel() {
		isCancelled = true;
		if (!isRunning)
			release();
	}

	/** The delay of StreamHost.watch() has passed. */
	public synchronized void stayedOpen() {
		response.stayedOpen();
	}

	/** Resume the code that serves this call. The caller must hold no monitor. */
	public void wake() {
		Listener current = listener;

		if (current != null) {
			current.changed(this);
			return;
		}
		synchronized (this) {
			notifyAll();
		}
	}

	void checkAlive() throws IOException {
		if (!isAlive())
			throw new IOException(isCancelled ? CANCELLED : "stream closed");
	}

	/** Wait for wake(). An interrupt fails the call, because the body may have a gap after it. */
	void await() throws IOException {
		try {
			wait();
		} catch (InterruptedException e) {
			String message = "The handler was interrupted while it waited for the client";

			fail(new Failure(Frame.RUN_NO_ANSWER, message));
			Thread.currentThread().interrupt();
			throw new InterruptedIOException(message);
		}
		checkAlive();
	}
}
