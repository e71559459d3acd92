/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.fuzz;

import jsl.agent.call.Call;
import jsl.agent.call.Failure;

/** The host of one call. It keeps the end of the call, which must come once. */
public final class Recorder implements Call.Host {
	public static final int BODY_MAX = 1024;
	public static final int NO_CODE = -1;

	public final Call call = new Call(this);
	public boolean hasEnded;
	public int code = NO_CODE; /* it stays after a failure */
	public byte[] headers = Call.EMPTY;
	public int length;

	@Override
	public int bodyMax() {
		return BODY_MAX;
	}

	@Override
	public long limitBeganNs() {
		return 0;
	}

	@Override
	public void settleOutput() {
	}

	@Override
	public void answered(Call ended, int status, byte[] pairs, byte[] body, int bodyLength) {
		end();
		code = status;
		headers = pairs;
		length = bodyLength;
	}

	@Override
	public void failed(Call ended, Failure failure) {
		end();
	}

	@Override
	public void leftOpen(Call open) {
		throw new AssertionError("the call stays open");
	}

	@Override
	public void retire() {
		throw new AssertionError("the instance retires");
	}

	private void end() {
		Target.must(!hasEnded, "a call ends once");
		hasEnded = true;
	}
}
