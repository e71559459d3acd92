/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import jsl.agent.error.Refusal;

/**
 * The entries of a zip as a tree of files and directories. All names are checked when the tree
 * is made, so none leaves the directory to which it is written (rule 8).
 */
final class ZipTree {
	static final int DEPTH_MAX = 64; /* box/sweep.c can remove such a tree */
	private static final int NAME_MAX = 1024; /* bytes */
	private static final int PART_MAX = 255; /* bytes */
	private static final int BLOCK_BYTES = 4096;

	final Zip zip;
	/** By their plain names, in the order of the zip. Those of directories end with '/'. */
	final Map<String, ZipItem> items = new LinkedHashMap<>();
	/** Also those that have no entry. Each comes after the one above it. */
	private final Set<String> directories = new LinkedHashSet<>();
	private int nFiles;
	private long undatedMs; /* 0 keeps the time of the entry */

	ZipTree(Zip zip) throws Refusal {
		this.zip = zip;
		for (ZipItem item : zip.items) {
			if (item.isLink())
				throw zip.refusal(item, "is a symbolic link. Pack the file itself");
			item.name = plainName(item);
			if (!item.name.isEmpty())
				add(item.name, item);
		}
	}

	/** The name without parts that are "." or empty. It is empty for the top directory. */
	private String plainName(ZipItem item) throws Refusal {
		String name = item.name;
		String[] parts = name.split("/");
		StringBuilder plain = new StringBuilder();

		if (name.startsWith("/") && name.length() > 1 || name.startsWith(":/", 1))
			throw zip.refusal(item, "has an absolute name");
		if (name.indexOf('\0') >= 0)
			throw zip.refusal(item, "has a NUL in its name");
		if (item.rawName.length > NAME_MAX || parts.length > DEPTH_MAX)
			throw zip.refusal(item, "has too long a name");
		for (String part : parts) {
			if (part.equals(".."))
				throw zip.refusal(item, "has \"..\" in its name");
			if (part.getBytes(StandardCharsets.UTF_8).length > PART_MAX)
				throw zip.refusal(item, "has too long a name");
			if (!part.isEmpty() && !part.equals("."))
				plain.append(part).append('/');
		}
		return plain.substring(0, Math.max(plain.length() - (item.isDirectory() ? 0 : 1), 0));
	}

	/** Merged jars often repeat a name. As in Java, the last entry counts. */
	void add(String name, ZipItem item) throws Refusal {
		if (directories.contains(name))
			throw conflict(item);
		if (items.put(name, item) == null && !item.isDirectory())
			nFiles++;
		addDirectoryOf(name);
		if (nFiles + directories.size() > Zip.ITEMS_MAX)
			throw zip.tooMany();
	}

	private Refusal conflict(ZipItem file) {
		return zip.refusal(file, "is both a file and a directory");
	}

	boolean hasDirectory(String name) {
		return directories.contains(name);
	}

	private void addDirectoryOf(String name) throws Refusal {
		String directory = name.substring(0, Math.max(name.lastIndexOf('/'), 0));

		if (directory.isEmpty() || directories.contains(directory))
			return;
		if (items.containsKey(directory))
			throw conflict(items.get(directory));
		addDirectoryOf(directory);
		directories.add(directory);
	}

	/** The most bytes of a disk that extract() takes. */
	long diskBytes() {
		return zip.bytes + (long)(nFiles + directories.size()) * BLOCK_BYTES;
	}

	/**
	 * Makes extract() give this time to files without a real one. Web servers derive ETag and
	 * Last-Modified from it, so a constant time would hide each new version from browsers.
	 */
	void setTimeOfUndatedFiles(long ms) {
		undatedMs = ms;
	}

	/** Write the files below the empty directory @top. Returns the bytes that they take. */
	long extract(File top, boolean withClasses) throws IOException, Refusal {
		long blocks = directories.size();

		for (String directory : directories)
			Files.createDirectory(new File(top, directory).toPath());
		for (Map.Entry<String, ZipItem> named : items.entrySet()) {
			ZipItem item = named.getValue();

			if (item.isDirectory() || !withClasses && item.name.endsWith(".class"))
				continue;
			write(item, new File(top, named.getKey()));
			blocks += item.size / BLOCK_BYTES + 1;
		}
		return blocks * BLOCK_BYTES;
	}

	private void write(ZipItem item, File file) throws IOException, Refusal {
		try (OutputStream out = new FileOutputStream(file)) {
			zip.copy(item, out);
		}
		file.setLastModified(undatedMs != 0 && item.isUndated() ? undatedMs : item.modifiedMs());
		if (item.isExecutable())
			file.setExecutable(true);
	}

	/**
	 * The major version of its oldest class, or 0 without classes. No older Java can use any of
	 * it. The classes must have been read.
	 */
	int oldestClass() {
		int oldest = 0;

		for (ZipItem item : items.values())
			if (Archive.isClass(item.name) && item.classVersion > 0 &&
					(oldest == 0 || item.classVersion < oldest))
				oldest = item.classVersion;
		return oldest;
	}
}
