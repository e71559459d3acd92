/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.lang.reflect.Constructor;
import java.util.Date;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import jsl.agent.json.JsonReader.Kind;

/**
 * A map as an object. The last of equal keys wins, and null values are not written. A single
 * entry is only written.
 */
final class MapCodec extends Codec {
	private final JavaType keys;
	private final JavaType values;
	private final Constructor<?> constructor;

	MapCodec(JavaType type) {
		super(type);
		JavaType map = type.as(Map.class.isAssignableFrom(type.raw) ? Map.class : Map.Entry.class);

		keys = map.argument(0);
		values = map.argument(1);
		constructor = constructorAmong(type.raw, LinkedHashMap.class, TreeMap.class,
			ConcurrentHashMap.class);
	}

	@SuppressWarnings({"unchecked", "rawtypes"})
	private Map<Object, Object> empty() {
		return type.raw == EnumMap.class ? new EnumMap(keys.raw)
			: (Map<Object, Object>)create(constructor);
	}

	@Override
	Object read(JsonReader in, Kind kind) {
		Map<Object, Object> map;

		if (!beginObject(in, kind))
			return null;
		map = empty();
		for (String name; (name = in.name()) != null;) {
			try {
				map.put(keys.codec().key(name), values.codec().read(in));
			} catch (RuntimeException e) {
				throw JsonException.inside(name, e);
			}
		}
		return map;
	}

	@Override
	void write(JsonWriter out, Object value) {
		out.begin('{');
		if (value instanceof Map) {
			for (Map.Entry<?, ?> entry : ((Map<?, ?>)value).entrySet())
				writeEntry(out, entry);
		} else {
			writeEntry(out, (Map.Entry<?, ?>)value);
		}
		out.end('}');
	}

	private void writeEntry(JsonWriter out, Map.Entry<?, ?> entry) {
		out.member(nameOf(entry.getKey()), entry.getValue(), values);
	}

	private static String nameOf(Object key) {
		if (key == null)
			throw new JsonException("a map has the key null");
		if (key instanceof Date)
			return String.format("%tFT%<tT.%<tL+00:00", key); /* the JVM runs in UTC */
		return key instanceof Enum ? ((Enum<?>)key).name() : key.toString();
	}
}
