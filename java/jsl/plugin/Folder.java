/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A directory that links must not leave. The project may be somebody else's, and its function
 * could publish whatever is uploaded.
 */
final class Folder {
	final Path path;
	private final Output out;

	Folder(Path path, Output out) throws IOException {
		this.path = path.toRealPath();
		this.out = out;
	}

	/** macOS may store an accented letter as two characters, which Linux takes for another name. */
	static String composed(String name) {
		boolean isMac = System.getProperty("os.name").startsWith("Mac");

		return isMac ? Normalizer.normalize(name, Normalizer.Form.NFC) : name;
	}

	static InvalidPathException inOtherEncoding(String name) {
		return new InvalidPathException(name, "the name has another encoding than the locale");
	}

	/** The entries in the order of their names. Anything but a directory has none. */
	static List<Path> children(Path directory) throws IOException {
		if (!Files.isDirectory(directory))
			return List.of();
		try (Stream<Path> children = Files.list(directory)) {
			return children.sorted().collect(Collectors.toList());
		}
	}

	/** Whether @file is a regular file or a directory inside this one, after all links. */
	boolean contains(Path file) throws IOException {
		return (Files.isRegularFile(file) || Files.isDirectory(file)) &&
			file.toRealPath().startsWith(path);
	}

	/** The relative path of @file, with slashes. */
	String nameOf(Path file) {
		String name = path.relativize(file).toString();

		if (name.indexOf('\ufffd') >= 0)
			throw inOtherEncoding(name);
		return composed(name.replace(File.separatorChar, '/'));
	}

	/** The files and folders by their names. The name of a folder ends with a slash. */
	Map<String, Path> list() throws IOException {
		Map<String, Path> files = new LinkedHashMap<>();

		addChildren(files, path, new HashSet<>());
		return files;
	}

	/** Adds @file, and what is below it. Returns false if it is left out. */
	boolean add(Map<String, Path> files, Path file) throws IOException {
		return add(files, file, new HashSet<>());
	}

	private boolean add(Map<String, Path> files, Path file, Set<Path> above) throws IOException {
		String name = nameOf(file);

		if (!contains(file)) {
			out.warn(file + " is left out: it is no regular file inside " + path);
			return false;
		}
		if (name.startsWith(".")) {
			out.warn(file + " is left out because it is hidden; \"files\" adds it");
			return false;
		}
		if (!Files.isDirectory(file))
			files.put(name, file);
		else if (!above.contains(file.toRealPath()) && files.putIfAbsent(name + "/", file) == null)
			addChildren(files, file, new HashSet<>(above));
		return true;
	}

	/** macOS leaves ._NAME beside the files of an archive, and ._a.jar is not a jar. */
	private void addChildren(Map<String, Path> files, Path directory, Set<Path> above)
			throws IOException {
		above.add(directory.toRealPath());
		for (Path child : children(directory))
			if (!child.getFileName().toString().matches("\\._.*|\\.DS_Store|\\.git"))
				add(files, child, above);
	}
}
