/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

/** Writes JSON in UTF-8 without spaces. It adds the commas, and bounds the depth. */
public final class JsonWriter {
	private static final String HEX = "0123456789ABCDEF";

	private final Buffer out;
	private int depth;
	private boolean needsComma;

	public JsonWriter(Buffer out) {
		this.out = out;
	}

	private void separate() {
		if (needsComma)
			out.write(',');
		needsComma = true;
	}

	/** @param opening a brace or a bracket */
	public JsonWriter begin(char opening) {
		if (++depth > JsonReader.DEPTH_MAX)
			throw new JsonException("the value contains itself, or is nested deeper than " +
				JsonReader.DEPTH_MAX);
		separate();
		out.write(opening);
		needsComma = false;
		return this;
	}

	public void end(char closing) {
		depth--;
		out.write(closing);
		needsComma = true;
	}

	public JsonWriter name(String name) {
		string(name);
		out.write(':');
		needsComma = false;
		return this;
	}

	/** Write @value by the rules of its own class. It may be null. */
	public JsonWriter value(Object value) {
		if (value == null)
			literal("null");
		else if (value instanceof String)
			string((String)value);
		else
			Codecs.of(value.getClass()).write(this, value);
		return this;
	}

	/**
	 * Write @value as its @declared type, without the further properties of a subclass.
	 *
	 * @param declared may be null
	 */
	JsonWriter value(Object value, JavaType declared) {
		if (declared == null || declared.raw == Object.class || !declared.raw.isInstance(value))
			return value(value);
		declared.codec().write(this, value);
		return this;
	}

	/** Write a member of an object, unless @value is null. */
	public JsonWriter member(String name, Object value) {
		return member(name, value, null);
	}

	JsonWriter member(String name, Object value, JavaType declared) {
		try {
			return value == null ? this : name(name).value(value, declared);
		} catch (JsonException e) {
			throw e.inside(name);
		}
	}

	/** @param text a number or a keyword */
	void literal(String text) {
		separate();
		for (int i = 0; i < text.length(); i++)
			out.write(text.charAt(i));
	}

	void string(String text) {
		separate();
		out.write('"');
		for (int i = 0; i < text.length(); i++)
			character(text.charAt(i));
		out.write('"');
	}

	/** As on Lambda, each half of a surrogate pair is escaped. */
	private void character(char c) {
		if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) {
			escape(c);
		} else if (c < 0x80) {
			out.write(c);
		} else if (c < 0x800) {
			out.write(0xc0 | c >> 6);
			out.write(0x80 | c & 0x3f);
		} else {
			out.write(0xe0 | c >> 12);
			out.write(0x80 | c >> 6 & 0x3f);
			out.write(0x80 | c & 0x3f);
		}
	}

	private void escape(char c) {
		int known = "\"\\\b\f\n\r\t".indexOf(c);

		out.write('\\');
		if (known >= 0) {
			out.write("\"\\bfnrt".charAt(known));
			return;
		}
		out.write('u');
		for (int shift = 12; shift >= 0; shift -= 4)
			out.write(HEX.charAt(c >> shift & 15));
	}
}
