/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

/** Reads the text of HTTP in the bytes from an index up to another, without making strings. */
public final class Ascii {
	public static final long NUMBER_MAX = 1L << 58;

	private Ascii() {
	}

	/** The index of the first @wanted, or @to. */
	public static int find(byte[] bytes, int from, int to, int wanted) {
		while (from < to && bytes[from] != wanted)
			from++;
		return from;
	}

	/** True if the text is @word in any case. @word is in lower case. */
	public static boolean is(byte[] bytes, int from, int to, String word) {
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
	public static int skipBlanks(byte[] bytes, int from, int to) {
		while (from < to && isBlank(bytes[from]))
			from++;
		return from;
	}

	/** The end of the text without the blanks there. */
	public static int dropBlanks(byte[] bytes, int from, int to) {
		while (to > from && isBlank(bytes[to - 1]))
			to--;
		return to;
	}

	public static boolean isBlank(byte b) {
		return b == ' ' || b == '\t';
	}

	/** The number, or -1 if the text is none. Larger numbers become NUMBER_MAX. */
	public static long number(byte[] bytes, int from, int to, int radix) {
		long n = 0;

		for (int i = from; i < to; i++) {
			int digit = Character.digit(bytes[i], radix);

			if (digit < 0)
				return -1;
			n = Math.min(n * radix + digit, NUMBER_MAX);
		}
		return from < to ? n : -1;
	}
}
