/* SPDX-License-Identifier: BSD-2-Clause */
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import jsl.agent.json.*;

/**
 * Checks the agent's mapping of JSON with the rows of table.txt, at its limits, and with random
 * changes of the rows. The argument is the table.
 */
class Table {
	static final int CHANGES = 200; /* of each row */
	static final byte[] SIGNS = "{}[]\"'\\:,.-+eEu09 tn\u00e9".getBytes(StandardCharsets.UTF_8);
	static int failures;

	static Object read(byte[] text, Type type) {
		return Json.read(text, JavaType.of(Types.class).resolve(type));
	}

	static String write(Object value, Type type) {
		Buffer out = new Buffer(Buffer.ANY_LENGTH);

		Json.write(out, value, JavaType.of(Types.class).resolve(type));
		return new String(out.toArray(), StandardCharsets.UTF_8);
	}

	static Type typeOf(String field) throws NoSuchFieldException {
		return Types.class.getDeclaredField(field).getGenericType();
	}

	static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	/** The class of @value, and those of the values in a list, a map or a box. */
	static String classes(Object value) {
		Collection<?> parts = value instanceof Map<?, ?> map ? map.values()
			: value instanceof List<?> list ? list
			: value instanceof Types.Box<?> box ? Arrays.asList(box.content) : List.of();
		StringJoiner names = new StringJoiner(" ", "(", ")").setEmptyValue("");

		for (Object part : parts)
			names.add(classes(part));
		return value == null ? "null" : value.getClass().getSimpleName() + names;
	}

	/** The third column of the table. */
	static String outcome(byte[] text, Type type) {
		try {
			Object value = read(text, type);

			return value == null ? "null" : classes(value) + " " + write(value, type);
		} catch (JsonException e) {
			return "error";
		}
	}

	static void same(String what, String want, String got) {
		if (want.equals(got))
			return;
		System.out.printf("FAILED: %.200s: %.200s instead of %.200s%n", what, got, want);
		failures++;
	}

	static String message(String field, String text) throws NoSuchFieldException {
		try {
			write(read(bytes(text), typeOf(field)), typeOf(field));
			return "none";
		} catch (JsonException e) {
			return e.getMessage();
		}
	}

	static void checkMessages() throws NoSuchFieldException {
		same("a place", "at /1/friend/age: \"old\" does not fit int",
			message("people", "[{},{\"friend\":{\"age\":\"old\"}}]"));
		same("syntax", "expected ':' at byte 6", message("map", "{\"a\" 1}"));
		same("a getter", "at /b: the getter has failed", message("failing", "{}"));
	}

	static void checkLimits() throws NoSuchFieldException {
		String deep = "[".repeat(1000) + "]".repeat(1000);
		String friends = "{\"friend\":".repeat(999) + "{}" + "}".repeat(999);

		same("the most arrays", "none", message("object", deep));
		same("the most objects", "none", message("person", friends));
		for (String field : List.of("object", "tree", "empty"))
			same("too deep for " + field, "error", outcome(bytes(field.equals("empty")
				? "{\"a\":" + deep + "}" : "[".repeat(1 << 20)), typeOf(field)));
		same("the longest number", "none", message("object", "9".repeat(1000)));
		for (String field : List.of("object", "big", "decimal", "instant"))
			for (String quote : field.equals("object") ? List.of("") : List.of("", "\""))
				same("a long number for " + field, "error",
					outcome(bytes(quote + "9".repeat(1002) + quote), typeOf(field)));
	}

	static void checkSubclass() throws NoSuchFieldException {
		String want = "{\"a\":0,\"inner\":[{\"a\":0,\"b\":2}]}";
		Types.Derived derived = new Types.Derived();

		derived.inner = new Types.Base[] {new Types.Derived()};
		same("a subclass", want, write(derived, Types.Base.class));
		same("a subclass in a list", "[" + want + "]", write(List.of(derived), typeOf("bases")));
	}

	/** Only a JsonException may come of any input, and each written text is JSON. */
	static void change(Random random, byte[] row, Type type) {
		byte[] text = Arrays.copyOf(row, Math.max(row.length + random.nextInt(5) - 2, 1));

		for (int n = random.nextInt(3); n > 0; n--)
			text[random.nextInt(text.length)] = SIGNS[random.nextInt(SIGNS.length)];
		try {
			String got = outcome(text, type);

			if (got.contains(" "))
				Json.read(bytes(write(read(text, type), type)));
		} catch (RuntimeException e) {
			same(type + " from " + new String(text, StandardCharsets.UTF_8), "a result", "" + e);
		}
	}

	public static void main(String[] args) throws Exception {
		Random random = new Random(35);

		for (String line : Files.readAllLines(Path.of(args[0]))) {
			String[] row = line.split(" *\\| ", 3);

			if (line.isEmpty() || line.startsWith("#"))
				continue;
			same(row[0] + " from " + row[1], row[2], outcome(bytes(row[1]), typeOf(row[0])));
			for (int i = 0; i < CHANGES; i++)
				change(random, bytes(row[1]), typeOf(row[0]));
		}
		checkMessages();
		checkLimits();
		checkSubclass();
		System.exit(failures == 0 ? 0 : 1);
	}
}
