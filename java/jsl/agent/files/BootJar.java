/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;

/**
 * In the unpacker: the parts of an executable Spring Boot jar in the extracted layout. All of
 * them become jars, because class data sharing refuses a directory on the class path.
 *
 * The launcher's class loader finds the entries of the root first, then BOOT-INF/classes, and
 * then the libraries in the order of the zip. Only an unpacked jar follows classpath.idx.
 */
final class BootJar {
	private static final Set<String> LAUNCHERS = Set.of(
		"org.springframework.boot.loader.JarLauncher", /* before Spring Boot 3.2 */
		"org.springframework.boot.loader.launch.JarLauncher");
	private static final String CLASSES = "BOOT-INF/classes/";
	private static final String LIB = "BOOT-INF/lib/";
	/** The class path must still have space for two copies and the 64 jars of a function. */
	private static final int LIBRARIES_MAX = Unpacker.PATH_MAX - 2 - 64;

	/** The entries of the root and of BOOT-INF/classes, by their new names. */
	final Map<String, ZipItem> application = new LinkedHashMap<>();
	/**
	 * The files of BOOT-INF/classes whose names the root has too. They get a second jar, so that
	 * getResources() still finds both lists of services, or both spring.factories.
	 */
	final Map<String, ZipItem> shadowed = new LinkedHashMap<>();
	/** Paths in the task root. */
	final List<String> libraries = new ArrayList<>();

	private BootJar(ZipTree tree) {
		for (ZipItem item : tree.items.values())
			if (!item.name.startsWith(CLASSES) && !item.name.startsWith(LIB))
				add(application, item.name, item);
		for (ZipItem item : tree.items.values()) {
			if (item.name.startsWith(CLASSES))
				addNested(item.name.substring(CLASSES.length()), item);
			else if (item.name.startsWith(LIB) && !item.isDirectory())
				libraries.add(item.name);
		}
	}

	/** Returns null if the archive is of another kind, or only its launcher can load it. */
	static BootJar of(ZipTree tree, JarManifest manifest) {
		BootJar jar;

		if (!LAUNCHERS.contains(manifest.className("Main-Class")) ||
				manifest.className("Start-Class").isEmpty() || !tree.hasDirectory("BOOT-INF"))
			return null;
		jar = new BootJar(tree);
		for (String path : jar.libraries)
			if (!Archive.isJar(path.substring(path.lastIndexOf('/') + 1)))
				return null;
		return jar.libraries.size() <= LIBRARIES_MAX ? jar : null;
	}

	/** Java would apply a second manifest, which the launcher does not do. */
	private void addNested(String name, ZipItem item) {
		if (name.isEmpty() || name.equalsIgnoreCase(JarFile.MANIFEST_NAME))
			return;
		add(application.containsKey(name) && !item.isDirectory() ? shadowed : application, name,
			item);
	}

	/** Component scanning finds a package only by the entry of its directory. */
	private static void add(Map<String, ZipItem> entries, String name, ZipItem item) {
		for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1))
			entries.putIfAbsent(name.substring(0, end + 1), item);
		entries.putIfAbsent(name, item);
	}
}
