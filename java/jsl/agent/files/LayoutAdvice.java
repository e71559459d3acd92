/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jsl.agent.error.MissingLibraries;
import jsl.agent.error.Refusal;

/** Examines an archive that cannot be started, to suggest the options that its layout needs. */
final class LayoutAdvice {
	private static final int JARS_MAX = 1000; /* that one search opens */

	private interface JarTest {
		boolean matches(JarFile jar) throws IOException;
	}

	private LayoutAdvice() {
	}

	/** The remedy for an archive that names no class to start. */
	static String forNoMainClass(File task) throws IOException {
		Path runnable;

		if (new File(task, "WEB-INF").isDirectory())
			return "It is a WAR, which needs a servlet container. Deploy it together with " +
				"Tomcat, as doc/guides/frameworks.md shows";
		runnable = findJar(task, jar -> jar.getManifest() != null &&
			jar.getManifest().getMainAttributes().getValue("Main-Class") != null);
		if (runnable != null)
			return "To run the jar that it contains, deploy it with --main-jar " +
				Refusal.quote(runnable.toString()) + ". Or name a class with --main or --handler";
		return "Name a class with --main or --handler";
	}

	/** The remedy for a class that is not on the class path, or "". */
	static String forMissingClass(File task, String type) throws IOException {
		String file = type.replace('.', '/') + ".class";
		Path jar = findJar(task, candidate -> candidate.getEntry(file) != null);

		if (jar == null)
			return MissingLibraries.remedy();
		return "The class is in " + Refusal.quote(jar.toString()) + ". Deploy with --main and " +
			"a --class-path that includes " + Refusal.quote(jar.resolveSibling("*").toString());
	}

	/** The relative paths below @top. Those that are nearest to the top come first. */
	static List<Path> pathsIn(File top) throws IOException {
		try (Stream<Path> all = Files.walk(top.toPath())) {
			return all.map(top.toPath()::relativize)
				.sorted(Comparator.comparingInt(Path::getNameCount).thenComparing(Path::compareTo))
				.collect(Collectors.toList());
		}
	}

	private static Path findJar(File task, JarTest test) throws IOException {
		return pathsIn(task).stream().filter(path -> Archive.isJar(path.getFileName().toString()))
			.limit(JARS_MAX).filter(path -> passes(new File(task, path.toString()), test))
			.findFirst().orElse(null);
	}

	private static boolean passes(File file, JarTest test) {
		try (JarFile jar = new JarFile(file, false)) {
			return test.matches(jar);
		} catch (IOException | IllegalArgumentException e) {
			return false;
		}
	}
}
