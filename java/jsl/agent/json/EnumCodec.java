/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.util.HashMap;
import java.util.Map;
import jsl.agent.json.JsonReader.Kind;

/** A constant by its name or its position. An unknown one is null. */
final class EnumCodec extends ScalarCodec {
	private final Map<String, Object> constants = new HashMap<>();

	EnumCodec(JavaType type) {
		super(type);
		if (!type.raw.isEnum())
			return; /* the class of one constant, which is only written */
		for (Object constant : type.raw.getEnumConstants()) {
			constants.put(((Enum<?>)constant).name(), constant);
			constants.put(String.valueOf(((Enum<?>)constant).ordinal()), constant);
		}
	}

	@Override
	Object parse(String text, Kind kind) {
		if (kind != Kind.STRING && !isWhole(text))
			throw mismatch(kind);
		return constants.get(text.trim());
	}

	@Override
	void write(JsonWriter out, Object value) {
		out.string(((Enum<?>)value).name());
	}
}
