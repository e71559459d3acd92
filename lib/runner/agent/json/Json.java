/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.nio.charset.StandardCharsets;

/**
 * Maps JSON to objects and back, by the rules of AWS Lambda's runtime; doc/lambda.md has them.
 * Reflection looks at each type once. A failure throws a JsonException, unless a collection
 * of the function throws its own exception.
 */
public final class Json {
	private Json() {
	}

	public static Object read(byte[] text, JavaType type) {
		return type.codec().read(new JsonReader(text));
	}

	/** Read maps, lists, strings, numbers and booleans. */
	public static Object read(byte[] text) {
		return Codecs.of(Object.class).read(new JsonReader(text));
	}

	/** A string as it is, and any other value as JSON. Null stays null. */
	public static String textOf(Object value) {
		Buffer text;

		if (value == null || value instanceof String)
			return (String)value;
		text = new Buffer(Buffer.ANY_LENGTH);
		new JsonWriter(text).value(value);
		return new String(text.bytes(), 0, text.length(), StandardCharsets.UTF_8);
	}

	/**
	 * Write @value as its declared @type: the further properties of a subclass are left out.
	 * The values inside it are written by their own classes.
	 */
	public static void write(Buffer to, Object value, JavaType type) {
		JsonWriter out = new JsonWriter(to);

		if (type.raw.isInstance(value))
			type.codec().write(out, value);
		else
			out.value(value);
	}

	/** True for the binary name of one of AWS's event classes. */
	public static boolean isEvent(String className) {
		return Events.isEvent(className);
	}
}
