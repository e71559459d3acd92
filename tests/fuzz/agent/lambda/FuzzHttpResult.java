/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.io.IOException;
import jsl.agent.call.Call;
import jsl.agent.fuzz.Recorder;
import jsl.agent.fuzz.Target;
import jsl.agent.json.Buffer;
import jsl.agent.protocol.Deployment;

/**
 * The input is the result of a handler of Lambda that got an HTTP event. Unless it is itself the
 * body, the call must end: with a failure, or with an answer that the runner accepts.
 */
public final class FuzzHttpResult implements Target {
	@Override
	public String run(byte[] input) {
		Recorder host = new Recorder();
		Buffer result = new Buffer(Buffer.ANY_LENGTH);
		int fields;

		result.write(input, 0, input.length);
		try {
			boolean isAnswered = HttpResult.answer(host.call, result, Deployment.EVENT_HTTP_1_0);

			Target.must(isAnswered == host.hasEnded, "the call ends");
		} catch (IOException e) {
			Target.must(host.hasEnded && host.code == Recorder.NO_CODE, "the call has failed");
			return e.getMessage();
		}
		if (host.code == Recorder.NO_CODE)
			return "no answer " + host.hasEnded;
		fields = Call.fields(host.headers).length;
		Target.must(host.code >= 200 && host.code <= 599, "the status is valid");
		Target.must(fields % 2 == 1, "headers are pairs");
		Target.must(host.length <= Recorder.BODY_MAX, "the body keeps its limit");
		return host.code / 100 + " " + Math.min(fields, 30) + " " + host.length / 16;
	}
}
