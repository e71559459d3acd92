/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.net.ProtocolException;
import java.util.Arrays;
import jsl.agent.call.Call;
import jsl.agent.fuzz.Recorder;
import jsl.agent.fuzz.Target;

/**
 * The input is the answer of a server. The parser must throw only ProtocolException and keep its
 * limits. Its result must not depend on how the bytes are cut, or on the answers before. The
 * correction of a redirect must keep all other headers.
 */
public final class FuzzServerAnswer implements Target {
	private static final int BODY_MAX = 20;

	private final ServerAnswer used = new ServerAnswer();
	private final Call call = new Recorder().call;

	public FuzzServerAnswer() {
		call.headers =
			Target.latin1("Host\0h\0X-Forwarded-Prefix\0/fn/f\0X-Forwarded-Proto\0https\0");
	}

	@Override
	public String run(byte[] input) {
		String whole = parse(new ServerAnswer(), input, input.length);
		String cut = parse(used, input, 1 + input.length % 5);

		Target.must(whole.equals(cut), whole + " differs from " + cut);
		return whole.split("\n", 2)[0];
	}

	/** The first line of the result has the outcome, and the rest has the details. */
	private String parse(ServerAnswer answer, byte[] bytes, int step) {
		boolean isHandshake = bytes.length % 2 == 0;
		StringBuilder body = new StringBuilder();
		int at = 0;
		int fields;

		answer.reset(false, isHandshake, BODY_MAX);
		try {
			while (at < bytes.length && !answer.isWhole()) {
				byte[] piece = Arrays.copyOfRange(bytes, at, at + step);

				at += answer.add(piece, Math.min(step, bytes.length - at));
				body.append(Target.latin1(Arrays.copyOf(piece, answer.decoded())));
			}
		} catch (ProtocolException e) {
			return e.getMessage();
		}
		if (!answer.isWhole() && !answer.endsAtClose())
			return "unfinished";
		fields = Call.fields(answer.headers()).length;
		Target.must(body.length() <= BODY_MAX && fields % 2 == 1, "the runner accepts it");
		Target.must(answer.length() == Call.UNKNOWN_LENGTH || answer.length() == body.length(),
			"the body has the announced length");
		Target.must(answer.code() >= 200 || isHandshake && answer.endsAtClose(),
			"only a handshake becomes a tunnel");
		checkRedirect(answer.headers());
		return answer.code() / 100 + " " + answer.keepsConnection() + answer.hasLocation() +
			Math.min(fields, 9) + " " + body.length() + "\n" + at + " " + answer.code() +
			Target.latin1(answer.headers()) + body;
	}

	private void checkRedirect(byte[] headers) {
		String[] before = Call.fields(headers);
		String[] after = Call.fields(Redirect.adapt(call, headers));

		Target.must(before.length == after.length, "the number of headers stays");
		for (int i = 0; i < before.length; i++)
			Target.must(before[i].equals(after[i]) || i % 2 == 1 &&
				before[i - 1].equalsIgnoreCase("Location") &&
				(after[i].startsWith("/fn/f/") || after[i].startsWith("https://h/fn/")),
				"only a Location changes, and leads to a function");
	}
}
