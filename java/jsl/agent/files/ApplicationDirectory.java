/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import jsl.agent.error.Refusal;

/**
 * In the unpacker: the task root of the directory layout. It resolves the paths that the user
 * would pass to `java -jar` or `java -cp`. The JVM follows the Class-Path of these jars itself.
 */
final class ApplicationDirectory {
	private final File top;

	ApplicationDirectory(File top) {
		this.top = top;
	}

	/** Add a file of the job, whose name the runner has checked. It replaces a packed file. */
	void add(JobFiles.Stored file, long modifiedMs) throws IOException, Refusal {
		File target = new File(top, file.name);
		File existing = target.getParentFile();

		while (!existing.exists())
			existing = existing.getParentFile();
		if (target.isDirectory() || !existing.isDirectory())
			throw new Refusal("The file " + Refusal.quote(file.name) + " conflicts with a " +
				"file or directory of the archive. Choose another name for --file");
		if (file.name.split("/").length > ZipTree.DEPTH_MAX)
			throw new Refusal("The file " + Refusal.quote(file.name) + " has more than " +
				ZipTree.DEPTH_MAX + " path components. Choose another name for --file");
		Files.createDirectories(target.getParentFile().toPath());
		try (OutputStream out = new FileOutputStream(target)) {
			Files.copy(file.path.toPath(), out);
		}
		target.setLastModified(modifiedMs);
	}

	File mainJar(String path) throws IOException, Refusal {
		File jar = find(path, "main jar", "--main-jar");

		if (jar.isDirectory())
			throw new Refusal("The main jar " + Refusal.quote(path) + " is a directory. " +
				"For a directory of classes, use --class-path and --main");
		return jar;
	}

	/** The relative paths that an entry of the class path stands for. */
	List<String> expand(String entry) throws IOException, Refusal {
		boolean isWildcard = entry.equals("*") || entry.endsWith("/*");
		String path = isWildcard ? entry.substring(0, entry.length() - 1) : entry;
		File found = find(path, "class path entry", "--class-path");
		List<String> jars = new ArrayList<>();

		if (!isWildcard)
			return List.of(path);
		for (String name : found.isDirectory() ? found.list() : new String[0])
			if (Archive.isJar(name) || name.endsWith(".JAR"))
				jars.add(path + name);
		Collections.sort(jars);
		return jars;
	}

	private File find(String path, String role, String option) throws IOException, Refusal {
		File file = new File(top, path);
		String subject = "The " + role + " " + Refusal.quote(path);

		if (path.startsWith("/") || Arrays.asList(path.split("/")).contains(".."))
			throw new Refusal(subject + " is outside the archive. Give " + option +
				" a relative path without \"..\"");
		if (file.exists())
			return file;
		for (Path other : LayoutAdvice.pathsIn(top))
			if (other.endsWith(file.getName()))
				throw new Refusal(subject + " is not in the archive. Did you mean " +
					Refusal.quote(other.toString()) + " in " + option + "?");
		throw new Refusal(subject + " is not in the archive. Give " + option +
			" a path that is relative to the top of the directory or zip");
	}
}
