/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.BaseStream;
import jsl.agent.json.JsonReader.Kind;

/**
 * Arrays and collections; iterators and streams are only written. A value that is no array
 * means an array of that one element.
 */
final class SequenceCodec extends Codec {
	private final JavaType element;
	private final Constructor<?> constructor;

	SequenceCodec(JavaType type) {
		super(type);
		JavaType iterable = type.raw.isArray() ? type : type.as(Iterable.class);

		element = iterable == null ? JavaType.of(Object.class) : iterable.argument(0);
		constructor = type.raw.isArray() ? constructorOf(ArrayList.class)
			: constructorAmong(type.raw, ArrayList.class, HashSet.class, TreeSet.class,
				LinkedList.class);
	}

	@Override
	boolean readsArrays() {
		return true;
	}

	@SuppressWarnings({"unchecked", "rawtypes"})
	private Collection<Object> empty() {
		return type.raw == EnumSet.class ? EnumSet.noneOf((Class)element.raw)
			: (Collection<Object>)create(constructor);
	}

	@Override
	Object read(JsonReader in, Kind kind) {
		Collection<Object> all;

		if (in.takeEmptyString())
			return null;
		all = empty();
		if (kind != Kind.ARRAY) {
			in.descend(); /* the elements may be of this type again */
			add(all, in, 0);
			in.ascend();
		} else {
			in.begin();
			for (int i = 0; in.hasElement(); i++)
				add(all, in, i);
		}
		return type.raw.isArray() ? arrayOf((List<Object>)all) : all;
	}

	private void add(Collection<Object> all, JsonReader in, int index) {
		try {
			all.add(element.codec().read(in));
		} catch (RuntimeException e) {
			throw JsonException.inside(index, e);
		}
	}

	private Object arrayOf(List<Object> all) {
		Object array = Array.newInstance(element.raw, all.size());

		for (int i = 0; i < all.size(); i++)
			Array.set(array, i, all.get(i));
		return array;
	}

	@Override
	void write(JsonWriter out, Object value) {
		out.begin('[');
		if (type.raw.isArray()) {
			for (int i = 0; i < Array.getLength(value); i++)
				out.value(Array.get(value, i), element);
		} else {
			for (Iterator<?> it = iteratorOf(value); it.hasNext();)
				out.value(it.next(), element);
		}
		out.end(']');
	}

	private static Iterator<?> iteratorOf(Object value) {
		if (value instanceof Iterable)
			return ((Iterable<?>)value).iterator();
		return value instanceof Iterator ? (Iterator<?>)value
			: ((BaseStream<?, ?>)value).iterator();
	}
}
