/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

/**
 * Damages answers at random. The parser must throw only ProtocolException and keep its limits.
 * Its result must not depend on how the bytes are cut, or on the answers before.
 */
public final class ServerAnswers {
	private static final int ROUNDS = 300_000;
	private static final int BODY_MAX = 20;
	private static final String LETTERS = "\r\n\0\u00ff :;,-019aF\t";
	private static final String[] CORPUS = {
		"HTTP/1.1 200 OK\r\nA: b \r\nB:\r\nContent-Length: 11\r\n\r\nhello worldHTTP",
		"HTTP/1.1 200\nTransfer-Encoding: chunked\n\n" +
			"2;a\nhi\nA \r\n0123456789\r\n0\r\nA: b\r\n\r\n",
		"HTTP/1.1 103 A\r\nLink: a\r\n\r\nHTTP/1.1 204 B\r\nConnection: a, close\r\n\r\n",
		"HTTP/1.0 302 Found\r\nLocation: /\r\n\r\nup to the close"};
	private static final Random random = new Random(1);

	private ServerAnswers() {
	}

	public static void main(String[] args) {
		ServerAnswer used = new ServerAnswer();

		for (int round = 0; round < ROUNDS; round++) {
			byte[] bytes = damaged(CORPUS[round % CORPUS.length]);
			String whole = parse(new ServerAnswer(), bytes, bytes.length);
			String cut = parse(used, bytes, 1 + random.nextInt(5));

			if (!whole.equals(cut))
				throw new AssertionError("round " + round + ": " + whole + " differs from " + cut);
		}
	}

	private static byte[] damaged(String answer) {
		StringBuilder text = new StringBuilder(answer);

		for (int n = random.nextInt(4); n > 0; n--) {
			int at = random.nextInt(text.length());
			int letter = random.nextInt(LETTERS.length());

			text.replace(at, at + random.nextInt(3),
				LETTERS.substring(letter, letter + random.nextInt(2)));
		}
		return text.toString().getBytes(StandardCharsets.ISO_8859_1);
	}

	private static String parse(ServerAnswer answer, byte[] bytes, int step) {
		int at = 0;

		answer.reset(false, BODY_MAX);
		try {
			while (at < bytes.length && !answer.isWhole())
				at += answer.add(Arrays.copyOfRange(bytes, at, at + step),
					Math.min(step, bytes.length - at));
		} catch (ProtocolException e) {
			return e.getMessage();
		}
		if (!answer.isWhole() && !answer.endsAtClose())
			return "unfinished";
		if (answer.length() > BODY_MAX || Call.fields(answer.headers()).length % 2 != 1)
			throw new AssertionError("the runner would refuse " + Arrays.toString(bytes));
		return at + " " + answer.code() + " " + answer.keepsConnection() + " " +
			Arrays.toString(answer.headers()) +
			new String(answer.takeBody(), 0, answer.length(), StandardCharsets.ISO_8859_1);
	}
}
