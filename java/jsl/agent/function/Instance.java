/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.call.Handler;
import jsl.agent.jvm.Threads;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;
import jsl.agent.server.Readiness;
import jsl.agent.server.Server;
import jsl.agent.server.ServerClient;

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

	private final FrameWriter out;
	private final CallReader calls;
	private final Log log;
	private final Crew crew;
	private final MemoryWatch memory;
	private final int concurrency;
	private final int threadsBefore = Threads.alive();
	private Handler handler;
	private volatile boolean hasWarned;
	/* The monitor of @out guards these. */
	private int open; /* calls that have begun and not ended */
	private boolean waitsForPlace;
	private boolean isDamaged;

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
		this.concurrency = concurrency;
		out = new FrameWriter(to);
		calls = new CallReader(in, out);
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

	/** No call blocks this thread, so a server needs no crew. */
	@Override
	public void serve(ServerClient client, Readiness readiness) throws IOException {
		sendStarted();
		new Thread(memory, "jsl-memory").start(); /* a daemon, as this thread is */
		readiness.keepChecking();
		for (;;)
			client.pass(next());
	}

	void start(Handler started) {
		handler = started;
		log.settle();
		sendStarted();
	}

	private void sendStarted() {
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

	/** Wait for the next call. If a further one has come, answers wait for each other. */
	Call next() throws IOException {
		for (;;) {
			try {
				Call call = calls.next(this);

				if (call == null)
					crew.sync(calls.id());
				if (call == null || !admit(call))
					continue;
				if (calls.hasMore())
					out.hold();
				return call;
			} catch (OutOfMemoryError e) {
				damaged(e);
				sendFailed(calls.id(), Failure.NO_MEMORY);
			} catch (EOFException e) {
				Runtime.getRuntime().exit(0);
			}
		}
	}

	/** Wait for a free place and take it. Returns false if @call is skipped. */
	private boolean admit(Call call) {
		synchronized (out) {
			while (open >= concurrency)
				awaitPlace();
			if (call.hasDeadline && isTooLate(call)) {
				out.begin(Frame.SKIPPED);
				out.putInt(Frame.ID, call.id);
				out.end();
				return false;
			}
			open++;
			return true;
		}
	}

	/** A call can keep its place without a thread, until the handler closes it. */
	private void awaitPlace() {
		out.release();
		waitsForPlace = true;
		try {
			out.wait();
		} catch (InterruptedException e) {
			/* only the handler can have done this */
		}
		waitsForPlace = false;
	}

	/**
	 * The answers leave before the clock is read. So if the runner has seen no place become
	 * free by the deadline, it knows that @call never runs.
	 */
	private boolean isTooLate(Call call) {
		out.flush();
		return isDamaged || System.nanoTime() - call.startByNs > 0;
	}

	private void freePlace() {
		open--;
		if (waitsForPlace)
			out.notifyAll();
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
			out.begin(Frame.ANSWER);
			out.putInt(Frame.ID, call.id);
			out.putInt(Frame.CODE, code);
			out.put(Frame.HEADERS, headers);
			out.end(Frame.BODY, body, length);
			freePlace();
		}
	}

	@Override
	public void failed(Call call, Failure failure) {
		synchronized (out) {
			sendFailed(call.id, failure);
			freePlace();
		}
	}

	private void sendFailed(int id, Failure failure) {
		synchronized (out) {
			out.begin(Frame.FAILED);
			out.putInt(Frame.ID, id);
			failure.finish(out);
		}
	}

	/**
	 * A thread of the handler may end the call, and so may a later call. If neither is
	 * possible, the call fails now and need not wait for its timeout.
	 */
	@Override
	public void leftOpen(Call call) {
		if (hasWarned || Threads.alive() > threadsBefore + crew.threads())
			return;
		if (concurrency == 1) {
			call.abandon();
			return;
		}
		hasWarned = true;
		log.err.println("jsl: the handler returned without closing the exchange; " +
			"the call stays open until close() or its timeout");
	}
}
