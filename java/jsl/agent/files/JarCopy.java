/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import jsl.agent.error.Refusal;

/**
 * Writes the entries of a checked zip to a new jar. So a JVM reads exactly what was checked.
 * The copy is not compressed, and its classes load faster.
 */
final class JarCopy {
	private static final int BUFFER_BYTES = 256 << 10;
	private static final String META = "META-INF/";

	private JarCopy() {
	}

	/**
	 * Copy a jar with its signature, if it has a valid one. A shaded jar often has the
	 * signature files of a library, and Java would refuse all of its classes.
	 *
	 * @return false if there is no valid signature; then there is no copy
	 */
	static boolean writeSigned(ZipTree tree, File to) throws IOException, Refusal {
		boolean signed = false;

		for (String name : tree.items.keySet())
			signed = signed || isSignature(name);
		if (!signed)
			return false;
		write(tree, tree.items, to, true);
		if (verifies(to))
			return true;
		Files.delete(to.toPath());
		return false;
	}

	static void writeUnsigned(ZipTree tree, File to) throws IOException, Refusal {
		write(tree, tree.items, to, false);
	}

	/**
	 * Copy some items of @tree under the names in @entries. A name that ends with '/' is a
	 * directory, whatever its item is.
	 */
	static void writePart(ZipTree tree, Map<String, ZipItem> entries, File to)
			throws IOException, Refusal {
		write(tree, entries, to, false);
	}

	private static boolean isSignature(String name) {
		String upper;

		if (!name.regionMatches(true, 0, META, 0, META.length()) ||
				name.indexOf('/', META.length()) >= 0)
			return false;
		upper = name.toUpperCase(Locale.ROOT);
		return upper.endsWith(".SF") || upper.endsWith(".RSA") || upper.endsWith(".DSA") ||
			upper.endsWith(".EC");
	}

	private static void write(ZipTree tree, Map<String, ZipItem> entries, File to, boolean signed)
			throws IOException, Refusal {
		try (ZipOutputStream out = new ZipOutputStream(
				new BufferedOutputStream(new FileOutputStream(to), BUFFER_BYTES))) {
			for (Map.Entry<String, ZipItem> named : entries.entrySet()) {
				ZipEntry entry = entryOf(named.getKey(), named.getValue());

				if (!signed && isSignature(entry.getName()))
					continue;
				out.putNextEntry(entry);
				if (!entry.isDirectory())
					tree.zip.copy(named.getValue(), out);
			}
		}
	}

	private static ZipEntry entryOf(String name, ZipItem item) {
		ZipEntry entry = new ZipEntry(name);

		entry.setMethod(ZipEntry.STORED);
		entry.setComment(item.comment);
		entry.setTimeLocal(item.time());
		entry.setSize(entry.isDirectory() ? 0 : item.size);
		entry.setCrc(entry.isDirectory() ? 0 : item.crc);
		return entry;
	}

	/** Java checks an entry while it is read. A malformed signature gives any exception. */
	private static boolean verifies(File path) {
		boolean signed = false;

		try (JarFile jar = new JarFile(path, true)) {
			for (JarEntry entry : Collections.list(jar.entries())) {
				try (InputStream in = jar.getInputStream(entry)) {
					in.transferTo(OutputStream.nullOutputStream());
				}
				signed = signed || entry.getCodeSigners() != null;
			}
		} catch (IOException | RuntimeException e) {
			return false;
		}
		return signed;
	}
}
