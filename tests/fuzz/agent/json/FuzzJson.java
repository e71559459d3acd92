/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import jsl.agent.fuzz.Target;

/**
 * The input is a row as in json/table.txt of the agent's tests: a field of Types.java, a '|' and a
 * payload for it. Only a JsonException may refuse it. A value is written as JSON, and that JSON
 * stays the same when it is read without a type and written again.
 */
public final class FuzzJson implements Target {
	private static final JavaType ANY = JavaType.of(Object.class);

	private final TreeMap<String, JavaType> types = new TreeMap<>();

	public FuzzJson() throws ClassNotFoundException {
		Class<?> fields = Class.forName("Types");

		for (Field field : fields.getDeclaredFields())
			types.put(field.getName(), JavaType.of(fields).resolve(field.getGenericType()));
	}

	@Override
	public List<byte[]> moreSeeds(Path tests) throws IOException {
		List<byte[]> seeds = new ArrayList<>();

		for (String line : Files.readAllLines(tests.resolve("integration/agent/json/table.txt"))) {
			String[] row = line.split(" *\\| ", 3);

			if (row.length == 3 && !line.startsWith("#"))
				seeds.add((row[0] + "|" + row[1]).getBytes(StandardCharsets.UTF_8));
		}
		return seeds;
	}

	@Override
	public String run(byte[] input) {
		String[] row = Target.latin1(input).split("\\|", 2);
		String name = row[0].compareTo(types.firstKey()) < 0 ? "object" : types.floorKey(row[0]);
		JavaType type = types.get(name);
		byte[] text;

		try {
			text = write(Json.read(Target.latin1(row[row.length - 1]), type), type);
		} catch (JsonException e) {
			/* The path and the quote come from the input, and may contain each other's marks. */
			return name + Target.gist(e.getMessage().replaceFirst("(?s)^.*(: |\")", ""));
		}
		checkStable(text);
		return name + Integer.highestOneBit(text.length);
	}

	/** The first reading may round a number, or drop a member that occurs twice. */
	private static void checkStable(byte[] text) {
		byte[] once;

		if (text.length > 1000) /* a number may have become longer than the reader allows */
			return;
		once = write(Json.read(text), ANY);
		Target.must(Arrays.equals(once, write(Json.read(once), ANY)), Target.latin1(once));
	}

	private static byte[] write(Object value, JavaType type) {
		Buffer out = new Buffer(Buffer.ANY_LENGTH);

		Json.write(out, value, type);
		return out.toArray();
	}
}
