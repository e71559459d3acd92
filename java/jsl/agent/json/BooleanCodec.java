/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import jsl.agent.json.JsonReader.Kind;

/** A boolean also comes from its name in a string, and from a whole number. */
final class BooleanCodec extends ScalarCodec {
	BooleanCodec(JavaType type) {
		super(type);
	}

	@Override
	Object parse(String text, Kind kind) {
		if (kind == Kind.NUMBER && isWhole(text))
			return !text.equals("0") && !text.equals("-0");
		switch (text.trim()) {
		case "true":
		case "True":
		case "TRUE":
			return true;
		case "false":
		case "False":
		case "FALSE":
			return false;
		default:
			if (isNothing(text.trim()))
				return null;
			throw new IllegalArgumentException();
		}
	}

	@Override
	void write(JsonWriter out, Object value) {
		out.literal(value.toString());
	}
}
