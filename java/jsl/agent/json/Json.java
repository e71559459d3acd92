/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.nio.charset.StandardCharsets;

/**
 * Maps JSON to objects and back, by the rules of AWS Lambda's runtime; doc/reference/lambda.md has
 * them. Reflection looks at each type once. A failure throws a JsonException.
 */
public final class Json {
	private static final JavaType ANY = JavaType.of(Object.class);

	private Json() {
	}

	public static Object read(byte[] text, JavaType type) {
		return type.codec().read(new JsonReader(text));
	}

	/** Read maps, lists, strings, numbers and booleans. */
	public static Object read(byte[] text) {
		return read(text, ANY);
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
	 * Write @value and its elements as @type declares them, without the further properties of a
	 * subclass. The value of a property is written by its own class.
	 */
	public static void write(Buffer to, Object value, JavaType type) {
		new JsonWriter(to).value(value, type);
	}

	/** True for the binary name of one of AWS's event classes. */
	public static boolean isEvent(String className) {
		return Events.isEvent(className);
	}
}
