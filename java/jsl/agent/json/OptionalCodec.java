/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import jsl.agent.json.JsonReader.Kind;

/** An Optional of any kind is its content. An empty one is null, which is written. */
final class OptionalCodec extends Codec {
	private final JavaType content;

	OptionalCodec(JavaType type) {
		super(type);
		content = type.raw == Optional.class ? type.argument(0)
			: JavaType.of(type.raw == OptionalInt.class ? Integer.class
				: type.raw == OptionalLong.class ? Long.class : Double.class);
	}

	@Override
	boolean readsArrays() {
		return true;
	}

	@Override
	Object absent() {
		return wrap(null);
	}

	@Override
	Object read(JsonReader in, Kind kind) {
		return wrap(content.codec().read(in));
	}

	private Object wrap(Object value) {
		if (type.raw == OptionalInt.class)
			return value == null ? OptionalInt.empty() : OptionalInt.of((Integer)value);
		if (type.raw == OptionalLong.class)
			return value == null ? OptionalLong.empty() : OptionalLong.of((Long)value);
		if (type.raw == OptionalDouble.class)
			return value == null ? OptionalDouble.empty() : OptionalDouble.of((Double)value);
		return Optional.ofNullable(value);
	}

	@Override
	void write(JsonWriter out, Object value) {
		if (value.equals(absent()))
			out.value(null);
		else if (value instanceof OptionalInt)
			out.value(((OptionalInt)value).getAsInt());
		else if (value instanceof OptionalLong)
			out.value(((OptionalLong)value).getAsLong());
		else if (value instanceof OptionalDouble)
			out.value(((OptionalDouble)value).getAsDouble());
		else
			out.value(((Optional<?>)value).get(), content);
	}
}
