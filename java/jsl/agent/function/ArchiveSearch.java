/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import jsl.agent.error.Refusal;
import jsl.agent.files.Archive;
import jsl.agent.handler.HandlerKind;
import jsl.agent.handler.NoHandler;

/**
 * In a run JVM: finds the only handler among the classes of an archive, as HandlerSearch does
 * in sources. A shaded jar has thousands of classes. So the search reads the heads of their
 * files (JVMS 4.1), and loads only the candidates. It reads the first entry of the class path.
 */
public final class ArchiveSearch {
	private static final int CLASS_MAX = 8 << 20; /* bytes */
	private static final int DEPTH_MAX = 100; /* of supertypes */
	private static final int UTF8 = 1;
	private static final int LONG = 5;
	private static final int DOUBLE = 6;
	private static final int CLASS = 7;
	/** The bytes of a constant, by its tag. */
	private static final int[] CONSTANT_BYTES =
		{0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

	/** The direct supertypes of the archive's classes that are not abstract; sorted. */
	private final Map<String, List<String>> concrete = new TreeMap<>();
	private final Map<String, Boolean> isHandler = new HashMap<>();

	private ArchiveSearch() {
	}

	/** The name of the handler, or null if no class implements a handler's interface. */
	public static String find(Archive archive) throws IOException, NoHandler, Refusal {
		ArchiveSearch search = new ArchiveSearch();
		File root = archive.link(0);

		if (root.isDirectory())
			search.readDirectory(root, "");
		else
			search.readJar(root);
		return search.theOnlyOne(archive);
	}

	private void readDirectory(File directory, String prefix) throws IOException {
		for (File file : directory.listFiles()) {
			String path = prefix + file.getName();

			if (file.isDirectory())
				readDirectory(file, path + "/");
			else if (Archive.isClass(path))
				add(path, new FileInputStream(file));
		}
	}

	private void readJar(File path) throws IOException {
		try (ZipFile jar = new ZipFile(path)) {
			for (ZipEntry entry : Collections.list(jar.entries()))
				if (Archive.isClass(entry.getName()))
					add(entry.getName(), jar.getInputStream(entry));
		} catch (ZipException e) {
			/* Java skips such an entry of the class path too */
		}
	}

	/** A class that is not where its name says cannot be loaded. One without a name has "$1". */
	private void add(String path, InputStream in) {
		Head head = Head.read(in);
		int inner = path.lastIndexOf('$');

		if (head != null && path.equals(head.name + ".class") && !Modifier.isAbstract(head.flags) &&
				(inner < 0 || !Character.isDigit(path.charAt(inner + 1))))
			concrete.put(head.name, head.supertypes);
	}

	private String theOnlyOne(Archive archive) throws NoHandler, Refusal {
		List<String> usable = new ArrayList<>();
		Throwable defect = null;
		String defective = null;

		for (String type : concrete.keySet()) {
			String name = type.replace('/', '.');

			try {
				if (isHandler(type, 0))
					usable.add(HandlerClass.check(name));
			} catch (NoHandler | LinkageError | SecurityException e) {
				defect = e;
				defective = name;
			}
		}
		if (usable.size() > 1)
			throw new Refusal("The archive has several handlers: " +
				Refusal.quote(String.join(", ", usable)) + ". Name one with --handler");
		if (usable.size() == 1 || defect == null)
			return usable.isEmpty() ? null : usable.get(0);
		if (defect instanceof NoHandler)
			throw (NoHandler)defect;
		throw archive.unloadable(defective, defect);
	}

	/** @param type with '/' between the parts of its name */
	private boolean isHandler(String type, int depth) {
		Boolean known = isHandler.putIfAbsent(type, false); /* supertypes may be cyclic */
		boolean found;

		if (known != null)
			return known;
		found = HandlerKind.named(type.replace('/', '.')) != null;
		if (!found && depth < DEPTH_MAX && !type.startsWith("java/"))
			for (String supertype : supertypesOf(type))
				found = found || isHandler(supertype, depth + 1);
		isHandler.put(type, found);
		return found;
	}

	private List<String> supertypesOf(String type) {
		Head head;

		if (concrete.containsKey(type))
			return concrete.get(type);
		head = Head.read(ClassLoader.getSystemResourceAsStream(type + ".class"));
		return head != null ? head.supertypes : List.of();
	}

	/** The beginning of a class file. */
	private static final class Head {
		final int flags;
		final String name;
		final List<String> supertypes = new ArrayList<>();
		private final byte[] bytes;
		private final int[] offsets; /* of the constants, behind their tags */

		private Head(byte[] bytes) throws IOException {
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
		static Head read(InputStream in) {
			try (in) {
				return in != null ? new Head(in.readNBytes(CLASS_MAX)) : null;
			} catch (IOException | IndexOutOfBoundsException | SecurityException e) {
				return null;
			}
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
}
