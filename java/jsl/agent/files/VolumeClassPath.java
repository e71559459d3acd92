/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import jsl.agent.error.MissingLibraries;

/**
 * The JVM that checks the class of a command (W30) lacks the function's volume. Its verdict is
 * worthless if the class path, with the Class-Path of each manifest, leads into the volume.
 */
public final class VolumeClassPath {
	private VolumeClassPath() {
	}

	/** @param volume is absolute, or relative to the working directory */
	public static boolean reaches(String volume) {
		Path top = Path.of(volume).toAbsolutePath().normalize();
		Deque<File> open = new ArrayDeque<>();
		Set<File> seen = new HashSet<>();

		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator))
			open.add(new File(entry).getAbsoluteFile());
		for (File entry = open.poll(); entry != null; entry = open.poll()) {
			if (entry.toPath().normalize().startsWith(top))
				return true;
			if (entry.isFile() && seen.add(entry))
				addLibraries(entry, open);
		}
		return false;
	}

	private static void addLibraries(File jar, Deque<File> to) {
		try {
			for (String url : MissingLibraries.librariesOf(jar)) {
				URI library = jar.toURI().resolve(url);

				if ("file".equals(library.getScheme()) && library.getPath() != null)
					to.add(new File(library.getPath()));
			}
		} catch (IOException | IllegalArgumentException e) {
			/* Java skips a damaged jar too */
		}
	}
}
