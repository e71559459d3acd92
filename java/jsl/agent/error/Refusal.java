/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.error;

import java.io.IOException;
import jsl.agent.protocol.Frame;

/** An archive, a jar or a suite cannot be used. The message is a sentence for its owner. */
public final class Refusal extends Exception {
	private static final long serialVersionUID = 1;
	private static final int NAME_MAX = 120; /* characters */

	public Refusal(String message) {
		super(message);
	}

	/** A name from an archive, as a message shows it. */
	public static String quote(String name) {
		return '"' + Traces.clip(name, NAME_MAX).replace('\0', ' ') + '"';
	}

	/** The frame that ends the job. */
	public Frame frame() throws IOException {
		return new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_REFUSED)
			.put(Frame.MESSAGE, getMessage());
	}
}
