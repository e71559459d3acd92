/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.call.Handler;
import jsl.agent.inspect.ClassList;
import jsl.agent.inspect.Inspector;
import jsl.agent.jvm.Threads;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;
import jsl.agent.server.Readiness;
import jsl.agent.server.Server;
import jsl.agent.server.ServerClient;
import jsl.agent.server.ServerExit;

/**
 * A JVM that serves the calls of one handler or server until the runner ends it. The runner
 * enforces the limits from outside, and trusts nothing that comes from here. This class has no
 * lambda; see Runner.
 */
public final class Instance implements Call.Host, Server.Host {
	/** JSL_RUNNER__BODY_MAX */
	static final int BODY_MAX = 6 << 20;
	private static final InputStream NO_INPUT = InputStream.nullInputStream();
	private static final byte[] NO_MEMORY = bytes("java.lang.OutOfMemoryError");
	private static final byte[] STACK_OVERFLOW = bytes("java.lang.StackOverflowError");
	private static final byte[] OTHER_ERROR = bytes("java.lang.VirtualMachineError");

	private final InputStream in;
	private final FrameWriter out;
	private final Dispatcher dispatcher;
	private final Log log;
	private final Crew crew;
	private final MemoryWatch memory;
	private final int concurrency;
	private final int threadsBefore = Threads.alive() + 1; /* with the Inspector */
	private Handler handler;
	private ServerClient serverClient; /* null for a handler, like the next field */
	private Readiness serverReadiness;
	private volatile boolean hasWarned;
	private boolean isDamaged; /* the monitor of @out guards it */

	/** A shutdown hook: finished answers and the last output leave although the JVM exits. */
	final class Flusher extends Thread {
		Flusher() {
			super("jsl");
		}

		@Override
		public void run() {
			log.settle();
			out.flush();
		}
	}

	public Instance(InputStream in, OutputStream to, int concurrency) {
		this.in = in;
		this.concurrency = concurrency;
		out = new FrameWriter(to);
		dispatcher = new Dispatcher(this, in, out, concurrency);
		log = new Log(out);
		crew = new Crew(this, out, concurrency);
		memory = new MemoryWatch(out);
		Failure.prepare();
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	@Override
	public FrameWriter frames() {
		return out;
	}

	@Override
	public void enter() {
		System.setIn(NO_INPUT);
		System.setOut(log.out);
		System.setErr(log.err);
		Runtime.getRuntime().addShutdownHook(new Flusher());
		new Inspector(out).start();
	}

	/** Start the handler of this name, and serve its calls. It never returns. */
	public void serve(String name, Deployment deployment) {
		enter();
		try {
			start(HandlerClass.start(name, deployment));
			crew.start();
		} catch (Throwable e) {
			end(e);
		}
		memory.run();
		for (;;) { /* this thread counts among threadsBefore */
			LockSupport.park();
			Thread.interrupted();
		}
	}

	@Override
	public boolean countsAsReady() throws IOException {
		return in.available() > 0;
	}

	/** No call blocks this thread, so a server needs no crew. */
	@Override
	public void serve(ServerClient client, Readiness readiness) {
		serverClient = client;
		serverReadiness = readiness;
		sendStarted();
		new Thread(memory, "jsl-memory").start(); /* a daemon, as this thread is */
		readiness.keepChecking();
		for (;;)
			client.pass(dispatcher.next(true));
	}

	void start(Handler started) {
		handler = started;
		log.settle();
		sendStarted();
	}

	private void sendStarted() {
		ClassList.started(out);
		synchronized (out) {
			out.begin(Frame.STARTED);
			out.end();
		}
	}

	/** The instance cannot go on because of @thrown. It never returns. */
	@Override
	public void end(Throwable thrown) {
		try {
			Failure failure = Failure.of(thrown);

			log.settle();
			synchronized (out) {
				out.begin(Frame.ENDED);
				failure.finish(out);
				out.flush();
			}
		} finally {
			Runtime.getRuntime().halt(0);
		}
	}

	/** Wait for the next call of the handler. */
	Call next() {
		return dispatcher.next(false);
	}

	void sync(int id) {
		crew.sync(id);
	}

	/** Serve the frame PREPARE, which is the current frame of @reader (W24). */
	void prepareForSleep(CallReader reader) throws IOException {
		out.release();
		if (serverClient != null)
			serverClient.closeIdleConnections();
		ClassList.report(out);
		ClassList.close();
		Hibernation.prepare(reader, log.err);
		if (serverReadiness != null)
			serverReadiness.expectSleep();
		out.signal(Frame.PREPARED, reader.id());
		out.flush();
	}

	/** Serve the frame EXIT. */
	void exit() {
		ServerExit.begin(serverClient);
	}

	/** The runner has closed the input, so no call is running. It never returns. */
	void inputEnded() {
		if (serverClient != null)
			serverClient.close();
		Runtime.getRuntime().exit(0);
	}

	/** There was no memory to receive the call with this @id. */
	void lost(int id, OutOfMemoryError error) {
		damaged(error);
		sendFailed(id, Failure.NO_MEMORY);
	}

	boolean isDamaged() {
		return isDamaged;
	}

	void run(Call call) {
		try {
			call.run(handler);
		} catch (Throwable e) {
			if (e instanceof VirtualMachineError)
				damaged(e);
			log.settle();
			call.threw(e);
		}
		log.settle();
	}

	private void damaged(Throwable error) {
		synchronized (out) {
			isDamaged = true;
			out.begin(Frame.DAMAGED);
			out.put(Frame.MESSAGE, error instanceof OutOfMemoryError ? NO_MEMORY
				: error instanceof StackOverflowError ? STACK_OVERFLOW : OTHER_ERROR);
			out.end();
		}
	}

	@Override
	public void retire() {
		synchronized (out) {
			isDamaged = true;
			out.begin(Frame.DAMAGED);
			out.end();
		}
	}

	@Override
	public int bodyMax() {
		return BODY_MAX;
	}

	@Override
	public long limitBeganNs() {
		return System.nanoTime();
	}

	@Override
	public void settleOutput() {
		log.settle();
	}

	@Override
	public void answered(Call call, int code, byte[] headers, byte[] body, int length) {
		synchronized (out) {
			out.begin(Frame.ANSWER, call.id);
			out.putInt(Frame.CODE, code);
			out.put(Frame.HEADERS, headers);
			out.end(Frame.BODY, body, length);
			dispatcher.forget(call);
		}
	}

	@Override
	public void failed(Call call, Failure failure) {
		synchronized (out) {
			sendFailed(call.id, failure);
			dispatcher.forget(call);
		}
	}

	private void sendFailed(int id, Failure failure) {
		synchronized (out) {
			out.begin(Frame.FAILED, id);
			failure.finish(out);
		}
	}

	/**
	 * A thread of the handler may end the call, and so may a later call. If neither is
	 * possible, the call fails now and need not wait for its timeout.
	 */
	@Override
	public void leftOpen(Call call) {
		if (hasWarned || handlerHasThreads())
			return;
		if (concurrency == 1) {
			call.abandon();
			return;
		}
		if (call.isLongLived())
			return;
		hasWarned = true;
		log.err.println("jsl: the handler returned without closing the exchange; " +
			"the call stays open until close() or its timeout");
	}

	private boolean handlerHasThreads() {
		int others;

		synchronized (out) {
			others = Threads.alive() - dispatcher.threads();
		}
		return others > threadsBefore + crew.threads();
	}
}
