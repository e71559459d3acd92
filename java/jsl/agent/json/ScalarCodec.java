/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import jsl.agent.json.JsonReader.Kind;

/** A type whose values come from the text of a string, a number or a boolean. */
abstract class ScalarCodec extends Codec {
	ScalarCodec(JavaType type) {
		super(type);
	}

	/**
	 * The value that @text means, or null. Any exception says that it does not fit.
	 *
	 * @param kind STRING, NUMBER or BOOLEAN
	 */
	abstract Object parse(String text, Kind kind) throws Exception;

	@Override
	Object read(JsonReader in, Kind kind) {
		if (kind == Kind.OBJECT)
			throw mismatch(kind);
		return convert(in.text(), kind);
	}

	@Override
	final Object key(String name) {
		return convert(name, Kind.STRING);
	}

	private Object convert(String text, Kind kind) {
		try {
			return parse(text, kind);
		} catch (JsonException e) {
			throw e;
		} catch (Exception e) {
			throw new JsonException((kind == Kind.STRING ? JsonException.quote(text) : text) +
				" does not fit " + type);
		}
	}

	/** True if this text of a string means null for a number or a boolean. */
	static boolean isNothing(String text) {
		return text.isEmpty() || text.equals("null");
	}

	/** True if the text of a number has only a sign and digits. */
	static boolean isWhole(String number) {
		for (int i = number.startsWith("-") ? 1 : 0; i < number.length(); i++)
			if (number.charAt(i) < '0' || number.charAt(i) > '9')
				return false;
		return true;
	}
}
