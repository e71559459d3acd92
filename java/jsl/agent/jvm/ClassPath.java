/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.jvm;

import java.io.File;
import java.util.ArrayList;
import java.util.List;

/** The class paths that the runner gives to its JVMs; see command_layout.c. */
public final class ClassPath {
	private static String classes; /* an archive removes this entry from the property */

	private ClassPath() {
	}

	/** In a compiler: the jars of its jobs, and then those that all programs can use. */
	public static List<File> jars() {
		List<File> jars = new ArrayList<>();

		for (String path : System.getProperty("jsl.classpath", "").split(File.pathSeparator))
			if (!path.isEmpty())
				jars.add(new File(path));
		return jars;
	}

	/** In a run JVM: the directory of the classes, where jsl-box also puts files for the agent. */
	public static String classes() {
		return classes;
	}

	/**
	 * In a run JVM: take the agent's jar, which is the second entry, out of java.class.path.
	 * The class loader has read the property already. Libraries that scan the class path then
	 * find only what belongs to the program.
	 */
	public static void hideAgent() {
		String path = System.getProperty("java.class.path");
		int start = path.indexOf(File.pathSeparatorChar);
		int end = path.indexOf(File.pathSeparatorChar, start + 1);

		classes = start < 0 ? path : path.substring(0, start);
		if (end > 0)
			System.setProperty("java.class.path", path.substring(0, start) + path.substring(end));
	}
}
