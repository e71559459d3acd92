/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

/** Reads the text of HTTP in the bytes from an index up to another, without making strings. */
final class Ascii {
	private Ascii() {
	}

	/** The index of the first @wanted, or @to. */
	static int find(byte[] bytes, int from, int to, int wanted) {
		while (from < to && bytes[from] != wanted)
			from++;
		return from;
	}

	/** True if the text is @word in any case. @word is in lower case. */
	static boolean is(byte[] bytes, int from, int to, String word) {
		if (to - from != word.length())
			return false;
		for (int i = from; i < to; i++) {
			int b = bytes[i];

			if ((b >= 'A' && b <= 'Z' ? b + ('a' - 'A') : b) != word.charAt(i - from))
				return false;
		}
		return true;
	}

	/** The index of the first byte that is no blank, or @to. */
	static int skipBlanks(byte[] bytes, int from, int to) {
		while (from < to && isBlank(bytes[from]))
			from++;
		return from;
	}

	/** The end of the text without the blanks there. */
	static int dropBlanks(byte[] bytes, int from, int to) {
		while (to > from && isBlank(bytes[to - 1]))
			to--;
		return to;
	}

	static boolean isBlank(byte b) {
		return b == ' ' || b == '\t';
	}

	/** The number, or -1 if the text is none. A number beyond an int is Integer.MAX_VALUE. */
	static int number(byte[] bytes, int from, int to, int radix) {
		long n = 0;

		for (int i = from; i < to; i++) {
			int digit = Character.digit(bytes[i], radix);

			if (digit < 0)
				return -1;
			n = Math.min(n * radix + digit, Integer.MAX_VALUE);
		}
		return from < to ? (int)n : -1;
	}
}
