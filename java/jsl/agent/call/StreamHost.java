/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

import jsl.agent.protocol.FrameWriter;

/** Connects streamed calls with the runner. Only instances have one, because jobs never stream. */
public interface StreamHost {
	FrameWriter frames();

	/** Deliver the runner's frames to @call until it ends, even while all threads are busy. */
	void register(Call call);

	/** Invoke call.stayedOpen() after a short delay. */
	void watch(Call call);

	/** @call has sent all of its streamed response. */
	void finished(Call call);
}
