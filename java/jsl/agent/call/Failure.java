/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

import java.nio.charset.StandardCharsets;
import jsl.agent.error.Outcome;
import jsl.agent.error.Traces;
import jsl.agent.handler.NoHandler;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/** Why a call or the start of a handler has failed, as the fields of a frame. */
public final class Failure {
	/** For a heap that is too full to describe the failure. */
	public static final Failure NO_MEMORY =
		new Failure(Frame.RUN_NO_MEMORY, "java.lang.OutOfMemoryError: Java heap space");

	private final int outcome;
	private final byte[] message;
	private final byte[] trace;

	public Failure(int outcome, String message) {
		this(outcome, message, "");
	}

	private Failure(int outcome, String message, String trace) {
		this.outcome = outcome;
		this.message = message.getBytes(StandardCharsets.UTF_8);
		this.trace = trace.getBytes(StandardCharsets.UTF_8);
	}

	/** Initialize this class while the heap has room. */
	public static void prepare() {
	}

	/** Returns normally even if the heap is full. */
	public static Failure of(Throwable thrown) {
		try {
			int outcome = Outcome.of(thrown);

			if (thrown instanceof NoHandler)
				return new Failure(((NoHandler)thrown).isMissing ? Frame.RUN_NO_CLASS
					: Frame.RUN_NO_ENTRY, thrown.getMessage());
			Traces.hideAgent(thrown);
			return new Failure(outcome, Traces.headline(thrown), Traces.text(thrown));
		} catch (Throwable e) {
			return NO_MEMORY;
		}
	}

	/** Print the trace where the output of the handler goes. */
	void print() {
		System.err.write(trace, 0, trace.length);
	}

	/** Add the fields to the frame that @out has begun, and end it. */
	public void finish(FrameWriter out) {
		out.putByte(Frame.OUTCOME, outcome);
		out.put(Frame.MESSAGE, message);
		out.end(Frame.TEXT, trace, trace.length);
	}
}
