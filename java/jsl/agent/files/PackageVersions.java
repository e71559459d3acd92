/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.net.URL;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import jsl.agent.jvm.Internals;

/**
 * Keeps Package.getImplementationVersion() and its siblings working for a jar that is unpacked,
 * because Java ignores the manifest of a directory. The unpacker lists the packages in a file,
 * and the run JVM defines them before it loads their classes.
 */
final class PackageVersions {
	private PackageVersions() {
	}

	static void writeList(ZipTree tree, File list) throws IOException {
		Set<String> directories = new TreeSet<>();

		for (String name : tree.items.keySet())
			if (Archive.isClass(name) && name.contains("/"))
				directories.add(name.substring(0, name.lastIndexOf('/')));
		Files.write(list.toPath(), directories);
	}

	static void define(File list, File task) throws Throwable {
		ClassLoader loader = ClassLoader.getSystemClassLoader();
		Manifest manifest = manifestIn(task);
		MethodHandle define = Internals.lookupIn(ClassLoader.class).findVirtual(ClassLoader.class,
			"definePackage", MethodType.methodType(Package.class, String.class, String.class,
				String.class, String.class, String.class, String.class, String.class, URL.class));

		for (String directory : Files.readAllLines(list.toPath())) {
			String name = directory.replace('/', '.');
			Attributes all = new Attributes(manifest.getMainAttributes());

			all.putAll(manifest.getEntries().getOrDefault(directory + "/", new Attributes()));
			if (loader.getDefinedPackage(name) == null)
				define.invoke(loader, name, all.getValue("Specification-Title"),
					all.getValue("Specification-Version"), all.getValue("Specification-Vendor"),
					all.getValue("Implementation-Title"), all.getValue("Implementation-Version"),
					all.getValue("Implementation-Vendor"), (URL)null);
		}
	}

	private static Manifest manifestIn(File task) throws IOException {
		try (InputStream in = new FileInputStream(new File(task, JarFile.MANIFEST_NAME))) {
			return new Manifest(in);
		}
	}
}
