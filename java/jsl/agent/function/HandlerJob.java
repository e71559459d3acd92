/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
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
 * A job that names a handler or a server: one POST / with the input as its body. The job ends
 * when the call has ended and a handler has returned, even if other threads still run.
 */
public final class HandlerJob implements Call.Host, Server.Host {
	private final FrameWriter out;
	private final int bodyMax;
	private final byte[] headers;
	private final InputStream in;
	private final Call call = new Call(this);
	private final int threadsBefore = Threads.alive();
	private final long beganNs = System.nanoTime();
	/* The end of the call; the monitor guards it. */
	private boolean ended;
	private Failure failure;
	private int code;
	private byte[] body;
	private int length;

	/**
	 * @param headers those of the call, without Content-Length
	 * @param in the body; null: the job is only a start
	 */
	public HandlerJob(OutputStream to, int returnMax, byte[] headers, InputStream in) {
		this.headers = headers;
		this.in = in;
		out = new FrameWriter(to);
		bodyMax = Math.min(returnMax, Instance.BODY_MAX);
		Failure.prepare();
	}

	/** Run the job of this handler, and end the JVM. */
	public void run(String name, Deployment deployment) {
		try {
			enter();
			Handler handler = HandlerClass.start(name, deployment);

			if (in != null) {
				call.run(handler);
				awaitEnd();
			}
		} catch (Throwable e) {
			call.threw(e);
		}
		finish();
	}

	@Override
	public boolean countsAsReady() {
		return false; /* the runner stops the JVM instead */
	}

	@Override
	public void serve(ServerClient client, Readiness readiness) {
		if (in != null) {
			client.pass(call);
			awaitEnd();
		} else {
			readiness.awaitSurvival();
		}
		finish();
	}

	@Override
	public void end(Throwable thrown) {
		call.threw(thrown);
		finish();
	}

	private void finish() {
		settleOutput();
		synchronized (this) {
			report();
			out.flush();
			Runtime.getRuntime().halt(0);
		}
	}

	@Override
	public FrameWriter frames() {
		return out;
	}

	@Override
	public void enter() throws IOException {
		if (in == null)
			return;
		call.isJob = true;
		call.method = "POST";
		call.body = new BufferedInputStream(in).readAllBytes(); /* the file's own would seek */
		call.headers = (new String(headers, StandardCharsets.ISO_8859_1) + "Content-Length\0" +
			call.body.length + "\0").getBytes(StandardCharsets.ISO_8859_1);
	}

	private synchronized void awaitEnd() {
		while (!ended) {
			try {
				wait();
			} catch (InterruptedException e) {
				/* only the handler can have done this */
			}
		}
	}

	private void report() {
		synchronized (out) {
			out.begin(Frame.ENDED);
			if (failure != null) {
				failure.finish(out);
				return;
			}
			out.putByte(Frame.OUTCOME, Frame.RUN_RETURNED);
			if (!ended) {
				out.end();
				return;
			}
			out.putInt(Frame.CODE, code);
			out.end(Frame.RETURNED, body, length);
		}
	}

	@Override
	public int bodyMax() {
		return bodyMax;
	}

	@Override
	public long limitBeganNs() {
		return beganNs;
	}

	@Override
	public void settleOutput() {
		System.out.flush();
		System.err.flush();
	}

	@Override
	public synchronized void answered(Call call, int status, byte[] headers, byte[] bytes,
			int count) {
		code = status;
		body = bytes;
		length = count;
		ended = true;
		notifyAll();
	}

	@Override
	public synchronized void failed(Call call, Failure why) {
		failure = why;
		ended = true;
		notifyAll();
	}

	@Override
	public void leftOpen(Call call) {
		if (Threads.alive() <= threadsBefore)
			call.abandon();
	}

	@Override
	public void retire() {
	}
}
