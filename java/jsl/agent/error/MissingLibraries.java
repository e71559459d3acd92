/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.error;

import java.io.File;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Explains a missing class by the libraries in the main jar's Class-Path that do not exist.
 * Java skips such libraries, and many jars list optional ones, so they alone are no error.
 */
public final class MissingLibraries {
	private static final int DEPTH_MAX = 64; /* of causes: they may be cyclic */

	private MissingLibraries() {
	}

	/** A line for the end of the trace of @thrown, or "". */
	static String advice(Throwable thrown) {
		String remedy = lacksClass(thrown) ? remedy() : "";

		return remedy.isEmpty() ? "" : "jsl: " + remedy + ".\n";
	}

	private static boolean lacksClass(Throwable thrown) {
		int depth = 0;

		for (Throwable t = thrown; t != null && depth++ < DEPTH_MAX; t = t.getCause())
			if (t instanceof ClassNotFoundException)
				return true;
		return false;
	}

	/** Names the missing libraries and the remedy. Returns "" if there are none. */
	public static String remedy() {
		List<String> missing;

		try {
			missing = find(System.getProperty("java.class.path") + File.pathSeparator);
		} catch (IOException | IllegalArgumentException e) {
			return ""; /* the program is not in a jar, or its manifest is malformed */
		}
		if (missing.isEmpty())
			return "";
		return "These libraries in the manifest's Class-Path are missing: " +
			Refusal.quote(String.join(", ", missing)) + ". Deploy a directory that contains " +
			"the jar and its libraries with --main-jar, or add the libraries with --jar";
	}

	/** @param classPath has a separator after each entry */
	private static List<String> find(String classPath) throws IOException {
		File main = new File(classPath.substring(0, classPath.indexOf(File.pathSeparator)));
		List<String> missing = new ArrayList<>();

		for (String url : librariesOf(main)) {
			String path = URLDecoder.decode(url.replace("+", "%2B"), StandardCharsets.UTF_8);
			File library = new File(main.getParentFile(), path);

			if (!library.exists() &&
					!classPath.contains(File.separator + library.getName() + File.pathSeparator))
				missing.add(path);
		}
		return missing;
	}

	/** The URLs in the Class-Path of the jar @file. */
	public static String[] librariesOf(File file) throws IOException {
		try (JarFile jar = new JarFile(file, false)) {
			Manifest manifest = jar.getManifest();
			String urls =
				manifest != null ? manifest.getMainAttributes().getValue("Class-Path") : null;

			return urls != null ? urls.split(" ") : new String[0];
		}
	}
}
