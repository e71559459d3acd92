/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.Locale;
import jsl.agent.json.JsonReader.Kind;

/**
 * Reads and writes the values of one type. A codec is immutable. This class has the rules that
 * most types share: an array of one element means that element, and an empty one means null.
 */
abstract class Codec {
	final JavaType type;

	Codec(JavaType type) {
		this.type = type;
	}

	/** Read a value of this @kind, which is not NULL. It may return null. */
	abstract Object read(JsonReader in, Kind kind);

	/** @param value is not null */
	abstract void write(JsonWriter out, Object value);

	/** The value for null, and for a missing argument of a constructor. */
	Object absent() {
		return type.raw.isPrimitive() ? Array.get(Array.newInstance(type.raw, 1), 0) : null;
	}

	/** True if an array is a form of this type itself. */
	boolean readsArrays() {
		return false;
	}

	/** The value that the name of a member means as the key of a map. */
	Object key(String name) {
		throw new JsonException(type + " cannot be the key of a map");
	}

	final Object read(JsonReader in) {
		Kind kind = in.peek();
		Object value = null;

		if (kind == Kind.NULL)
			in.skip();
		else
			value = kind == Kind.ARRAY && !readsArrays() ? unwrap(in) : read(in, kind);
		return value != null ? value : absent();
	}

	private Object unwrap(JsonReader in) {
		Object value;

		in.begin();
		if (!in.hasElement())
			return null;
		if (in.peek() == Kind.ARRAY)
			throw mismatch(Kind.ARRAY);
		value = read(in);
		if (in.hasElement())
			throw mismatch(Kind.ARRAY);
		return value;
	}

	/** Enter an object. Returns false for the empty string, which means null. */
	final boolean beginObject(JsonReader in, Kind kind) {
		if (in.takeEmptyString())
			return false;
		if (kind != Kind.OBJECT)
			throw mismatch(kind);
		in.begin();
		return true;
	}

	final JsonException mismatch(Kind kind) {
		return new JsonException("a JSON " + kind.name().toLowerCase(Locale.ROOT) +
			" does not fit " + type);
	}

	/** The constructor of @raw with these parameters, of any visibility, or null. */
	static Constructor<?> constructorOf(Class<?> raw, Class<?>... parameters) {
		try {
			Constructor<?> constructor = raw.getDeclaredConstructor(parameters);

			constructor.trySetAccessible();
			return constructor;
		} catch (NoSuchMethodException e) {
			return null;
		}
	}

	/**
	 * The constructor without parameters of @raw, or null. The first of @usual that fits stands
	 * in for an abstract type.
	 */
	static Constructor<?> constructorAmong(Class<?> raw, Class<?>... usual) {
		for (Class<?> candidate : usual)
			if (Modifier.isAbstract(raw.getModifiers()) && raw.isAssignableFrom(candidate))
				return constructorOf(candidate);
		return constructorOf(raw);
	}

	/** @param constructor may be null */
	final Object create(Constructor<?> constructor, Object... arguments) {
		if (constructor == null)
			throw new JsonException(type + " has no constructor without parameters");
		try {
			return constructor.newInstance(arguments);
		} catch (ReflectiveOperationException e) {
			throw failed("the constructor of " + type, e);
		}
	}

	/** The exception for a failed call of @what. Errors of the JVM pass unchanged. */
	static JsonException failed(String what, ReflectiveOperationException thrown) {
		Throwable cause = thrown instanceof InvocationTargetException ? thrown.getCause() : thrown;

		if (cause instanceof Error)
			throw (Error)cause;
		return new JsonException(what + " has failed", cause);
	}
}
