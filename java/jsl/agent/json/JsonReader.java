/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.nio.charset.StandardCharsets;

/**
 * Reads JSON in UTF-8, one value after the other. It is as lenient as Lambda: it takes single
 * quotes, names without quotes, leading zeros, NaN, any escaped character, and any text after
 * the value. The limits bound the stack and the time for a number.
 */
final class JsonReader {
	static final int DEPTH_MAX = 1000;
	static final int NUMBER_MAX = 1000; /* characters */
	private static final int END = -1;

	enum Kind { OBJECT, ARRAY, STRING, NUMBER, BOOLEAN, NULL }

	/** The object whose property is being read, or null. An inner class needs it. */
	Object owner;
	private final byte[] bytes;
	private int at;
	private int depth;
	private boolean isFirst; /* an object or array has just begun */

	JsonReader(byte[] bytes) {
		boolean hasOrderMark = bytes.length >= 3 && bytes[0] == (byte)0xef &&
			bytes[1] == (byte)0xbb && bytes[2] == (byte)0xbf;

		this.bytes = bytes;
		at = hasOrderMark ? 3 : 0;
	}

	private int current() {
		return at < bytes.length ? bytes[at] & 255 : END;
	}

	/** Skip white space. Returns the byte behind it. */
	private int next() {
		int c;

		while ((c = current()) == ' ' || c == '\n' || c == '\r' || c == '\t')
			at++;
		return c;
	}

	private boolean take(int c) {
		if (current() != c)
			return false;
		at++;
		return true;
	}

	private JsonException expected(String what) {
		return new JsonException("expected " + what +
			(at < bytes.length ? " at byte " + (at + 1) : ", but the text ends"));
	}

	private void expect(char c) {
		if (next() != c)
			throw expected("'" + c + "'");
		at++;
	}

	/** The kind of the next value. */
	Kind peek() {
		int c = next();

		switch (c) {
		case '{':
			return Kind.OBJECT;
		case '[':
			return Kind.ARRAY;
		case '"':
		case '\'':
			return Kind.STRING;
		case 't':
		case 'f':
			return Kind.BOOLEAN;
		case 'n':
			return Kind.NULL;
		default:
			if (isDigit(c) || c == '-' || c == '+' || c == 'N' || c == 'I')
				return Kind.NUMBER;
			throw expected("a value");
		}
	}

	/** Count a level, which the text need not have. */
	void descend() {
		if (++depth > DEPTH_MAX)
			throw new JsonException("the value is nested deeper than " + DEPTH_MAX);
	}

	void ascend() {
		depth--;
	}

	/** Enter the object or array that peek() has found. */
	void begin() {
		descend();
		at++;
		isFirst = true;
	}

	private boolean hasMore(char closing) {
		boolean needsComma = !isFirst;

		isFirst = false;
		if (next() == closing) {
			at++;
			ascend();
			return false;
		}
		if (needsComma && !take(','))
			throw expected("',' or '" + closing + "'");
		return true;
	}

	/** True if the array has a further element. Otherwise it leaves the array. */
	boolean hasElement() {
		return hasMore(']');
	}

	/** The name of the object's next member. At the end it leaves the object, and gives null. */
	String name() {
		String name;

		if (!hasMore('}'))
			return null;
		name = next() == '"' || current() == '\'' ? string() : word();
		expect(':');
		return name;
	}

	/** Take the next value if it is the empty string. */
	boolean takeEmptyString() {
		if (peek() != Kind.STRING || at + 1 == bytes.length || bytes[at + 1] != bytes[at])
			return false;
		at += 2;
		return true;
	}

	/** The text of the next value, which is no object and no array. */
	String text() {
		int start;
		String word;

		switch (peek()) {
		case STRING:
			return string();
		case NUMBER:
			return number();
		default:
			start = at;
			word = word();
			if (word.equals("true") || word.equals("false") || word.equals("null"))
				return word;
			at = start;
			throw expected("a value");
		}
	}

	void skip() {
		switch (peek()) {
		case OBJECT:
			for (begin(); name() != null;)
				skip();
			break;
		case ARRAY:
			for (begin(); hasElement();)
				skip();
			break;
		default:
			text();
			break;
		}
	}

	private String since(int start) {
		return new String(bytes, start, at - start, StandardCharsets.UTF_8);
	}

	private String word() {
		int start = at;

		for (int c; (c = current()) >= 0x80 || Character.isLetterOrDigit(c) ||
				"_$@#*+-".indexOf(c) >= 0;)
			at++;
		if (at == start)
			throw expected("a name");
		return since(start);
	}

	private static boolean isDigit(int c) {
		return c >= '0' && c <= '9';
	}

	private void digits() {
		if (!isDigit(current()))
			throw expected("a digit");
		while (isDigit(current()))
			at++;
	}

	/** The text is one that Double.parseDouble() takes. */
	private String number() {
		int start = at;
		boolean hasPlus = take('+');
		boolean hasMinus = !hasPlus && take('-');

		if (hasPlus || !isDigit(current()))
			return notFinite(start);
		while (current() == '0' && at + 1 < bytes.length && isDigit(bytes[at + 1]))
			at++;
		start = at;
		digits();
		if (take('.'))
			digits();
		if (take('e') || take('E')) {
			if (!take('+'))
				take('-');
			digits();
		}
		if (at - start > NUMBER_MAX)
			throw new JsonException("a number has more than " + NUMBER_MAX + " characters");
		return hasMinus ? "-" + since(start) : since(start);
	}

	private String notFinite(int start) {
		at = start;
		switch (word()) {
		case "NaN":
			return "NaN";
		case "Infinity":
		case "+Infinity":
		case "+INF":
			return "Infinity";
		case "-Infinity":
		case "-INF":
			return "-Infinity";
		default:
			at = start;
			throw expected("a value");
		}
	}

	private String string() {
		int quote = bytes[at++];
		String run = run(quote);
		StringBuilder text;

		if (take(quote))
			return run;
		text = new StringBuilder(run);
		while (take('\\'))
			text.append(escaped()).append(run(quote));
		if (!take(quote))
			throw expected("the end of a string");
		return text.toString();
	}

	/** The characters before the next quote or backslash. */
	private String run(int quote) {
		int start = at;

		while (at < bytes.length && bytes[at] != quote && bytes[at] != '\\')
			at++;
		return since(start);
	}

	/** Read the escape behind a backslash. A character of several bytes is left to run(). */
	private String escaped() {
		int c = current();
		int known = "bfnrt".indexOf(c);
		int unit = 0;

		if (c == END || c >= 0x80)
			return "";
		at++;
		if (c != 'u')
			return String.valueOf(known < 0 ? (char)c : "\b\f\n\r\t".charAt(known));
		for (int i = 0; i < 4; i++, at++) {
			int digit = Character.digit(current(), 16);

			if (digit < 0)
				throw expected("a hexadecimal digit");
			unit = unit << 4 | digit;
		}
		return String.valueOf((char)unit);
	}
}
