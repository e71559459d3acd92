/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.util.List;
import java.util.Map;
import jsl.agent.json.JsonReader.Kind;

/** An Object: the JSON chooses among maps, lists, strings, numbers and booleans. */
final class AnyCodec extends Codec {
	private final JavaType map = JavaType.of(Map.class);
	private final JavaType list = JavaType.of(List.class);

	AnyCodec(JavaType type) {
		super(type);
	}

	@Override
	boolean readsArrays() {
		return true;
	}

	@Override
	Object read(JsonReader in, Kind kind) {
		switch (kind) {
		case OBJECT:
			return map.codec().read(in, kind);
		case ARRAY:
			return list.codec().read(in, kind);
		case NUMBER:
			return NumberCodec.natural(in.text());
		case BOOLEAN:
			return Boolean.valueOf(in.text());
		default:
			return in.text();
		}
	}

	@Override
	Object key(String name) {
		return name;
	}

	@Override
	void write(JsonWriter out, Object value) {
		if (value.getClass() == Object.class)
			out.begin('{').end('}');
		else
			out.value(value);
	}
}
