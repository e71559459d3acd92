/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The beginning of a class file (JVMS 4.1). */
public final class ClassHead {
	private static final int CLASS_MAX = 8 << 20; /* bytes */
	private static final int UTF8 = 1;
	private static final int LONG = 5;
	private static final int DOUBLE = 6;
	private static final int CLASS = 7;
	/** The bytes of a constant, by its tag. */
	private static final int[] CONSTANT_BYTES =
		{0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};
	/** The tags of a class, a field, a method, an interface's method, and a dynamic call site. */
	private static final Set<Integer> REFERENCES = Set.of(CLASS, 9, 10, 11, 18);

	public final int flags;
	public final String name;
	public final List<String> supertypes = new ArrayList<>();
	private final byte[] bytes;
	private final int[] offsets; /* of the constants, behind their tags */

	private ClassHead(byte[] bytes) throws IOException {
		int at = 10;

		this.bytes = bytes;
		offsets = new int[u16(8)];
		for (int i = 1; i < offsets.length; i++) {
			int tag = bytes[at];

			offsets[i] = at + 1;
			at += 1 + (tag == UTF8 ? 2 + u16(at + 1) : CONSTANT_BYTES[tag]);
			if (tag == LONG || tag == DOUBLE)
				i++;
		}
		flags = u16(at);
		name = classAt(at + 2);
		supertypes.add(classAt(at + 4));
		for (int i = 0; i < u16(at + 6); i++)
			supertypes.add(classAt(at + 8 + 2 * i));
	}

	/** Closes @in. Returns null if @in is null or has no class file. */
	public static ClassHead read(InputStream in) {
		try (in) {
			return in != null ? new ClassHead(in.readNBytes(CLASS_MAX)) : null;
		} catch (IOException | IndexOutOfBoundsException | SecurityException e) {
			return null;
		}
	}

	/** The indexes of the constants that Java resolves when it first uses them. */
	List<Integer> references() {
		List<Integer> indexes = new ArrayList<>();

		for (int i = 1; i < offsets.length; i++)
			if (offsets[i] != 0 && REFERENCES.contains((int)bytes[offsets[i] - 1]))
				indexes.add(i);
		return indexes;
	}

	private int u16(int at) {
		return (bytes[at] & 255) << 8 | bytes[at + 1] & 255;
	}

	/** The name of the class whose number is at @at. */
	private String classAt(int at) throws IOException {
		int constant = offsets[u16(at)];
		int text = offsets[u16(constant)];

		if (bytes[constant - 1] != CLASS)
			throw new IOException();
		return new DataInputStream(new ByteArrayInputStream(bytes, text, bytes.length - text))
			.readUTF();
	}
}
