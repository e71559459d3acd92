/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.BaseStream;

/** Chooses the codec of each type, once. */
final class Codecs {
	/** The keys are classes and JavaTypes. */
	private static final Map<Object, Codec> KNOWN = new ConcurrentHashMap<>();

	private Codecs() {
	}

	/** The codec that writes an object of this class, and each element by its own class. */
	static Codec of(Class<?> raw) {
		Codec codec = KNOWN.get(raw);

		return codec != null ? codec : keep(raw, of(JavaType.of(withAnyElements(raw))));
	}

	private static Class<?> withAnyElements(Class<?> raw) {
		for (Class<?> container : new Class<?>[] {Object[].class, Collection.class, Map.class})
			if (container.isAssignableFrom(raw))
				return container;
		return raw;
	}

	static Codec of(JavaType type) {
		Codec codec = KNOWN.get(type);

		return codec != null ? codec : keep(type, choose(type));
	}

	private static Codec keep(Object key, Codec codec) {
		KNOWN.put(key, codec);
		return codec;
	}

	private static Codec choose(JavaType type) {
		Class<?> raw = type.raw;

		if (raw == Object.class || raw == Serializable.class)
			return new AnyCodec(type);
		if (Enum.class.isAssignableFrom(raw))
			return new EnumCodec(type);
		if (raw == boolean.class || raw == Boolean.class)
			return new BooleanCodec(type);
		if (raw.isPrimitive() && raw != char.class || Number.class.isAssignableFrom(raw))
			return new NumberCodec(type);
		if (TextCodec.takes(raw))
			return new TextCodec(type);
		if (raw == byte[].class || ByteBuffer.class.isAssignableFrom(raw))
			return new BytesCodec(type);
		if (Map.class.isAssignableFrom(raw) || Map.Entry.class.isAssignableFrom(raw))
			return new MapCodec(type);
		if (isSequence(raw))
			return new SequenceCodec(type);
		if (raw.getName().startsWith("java.util.Optional"))
			return new OptionalCodec(type);
		if (Date.class.isAssignableFrom(raw) || Calendar.class.isAssignableFrom(raw))
			return new DateCodec(type, false);
		return raw.getPackageName().equals("java.time") ? new TimeCodec(type)
			: new BeanCodec(type);
	}

	/** Another class that is Iterable has properties of its own, as a page of results has. */
	private static boolean isSequence(Class<?> raw) {
		return raw.isArray() || Collection.class.isAssignableFrom(raw) || raw == Iterable.class ||
			Iterator.class.isAssignableFrom(raw) || BaseStream.class.isAssignableFrom(raw);
	}
}
