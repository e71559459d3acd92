/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import jsl.agent.error.Refusal;
import jsl.agent.files.Archive;
import jsl.agent.files.ClassHead;
import jsl.agent.handler.HandlerKind;
import jsl.agent.handler.NoHandler;

/**
 * In a run JVM: finds the only handler among the classes of an archive, as HandlerSearch does
 * in sources. A shaded jar has thousands of classes. So the search reads the heads of their
 * files (JVMS 4.1), and loads only the candidates. It reads the first entry of the class path.
 */
public final class ArchiveSearch {
	private static final int DEPTH_MAX = 100; /* of supertypes */

	/** The direct supertypes of the archive's classes that are not abstract; sorted. */
	private final Map<String, List<String>> concrete = new TreeMap<>();
	private final Map<String, Boolean> isHandler = new HashMap<>();

	private ArchiveSearch() {
	}

	/** The name of the handler, or null if no class implements a handler's interface. */
	public static String find(Archive archive) throws IOException, NoHandler, Refusal {
		ArchiveSearch search = new ArchiveSearch();
		File root = archive.link(0);

		if (root.isDirectory())
			search.readDirectory(root, "");
		else
			search.readJar(root);
		return search.theOnlyOne(archive);
	}

	private void readDirectory(File directory, String prefix) throws IOException {
		for (File file : directory.listFiles()) {
			String path = prefix + file.getName();

			if (file.isDirectory())
				readDirectory(file, path + "/");
			else if (Archive.isClass(path))
				add(path, new FileInputStream(file));
		}
	}

	private void readJar(File path) throws IOException {
		try (ZipFile jar = new ZipFile(path)) {
			for (ZipEntry entry : Collections.list(jar.entries()))
				if (Archive.isClass(entry.getName()))
					add(entry.getName(), jar.getInputStream(entry));
		} catch (ZipException e) {
			/* Java skips such an entry of the class path too */
		}
	}

	/** A class that is not where its name says cannot be loaded. One without a name has "$1". */
	private void add(String path, InputStream in) {
		ClassHead head = ClassHead.read(in);
		int inner = path.lastIndexOf('$');

		if (head != null && path.equals(head.name + ".class") && !Modifier.isAbstract(head.flags) &&
				(inner < 0 || !Character.isDigit(path.charAt(inner + 1))))
			concrete.put(head.name, head.supertypes);
	}

	private String theOnlyOne(Archive archive) throws NoHandler, Refusal {
		List<String> usable = new ArrayList<>();
		Throwable defect = null;
		String defective = null;

		for (String type : concrete.keySet()) {
			String name = type.replace('/', '.');

			try {
				if (isHandler(type, 0))
					usable.add(HandlerClass.check(name));
			} catch (NoHandler | LinkageError | SecurityException e) {
				defect = e;
				defective = name;
			}
		}
		if (usable.size() > 1)
			throw new Refusal("The archive has several handlers: " +
				Refusal.quote(String.join(", ", usable)) + ". Name one with --handler");
		if (usable.size() == 1 || defect == null)
			return usable.isEmpty() ? null : usable.get(0);
		if (defect instanceof NoHandler)
			throw (NoHandler)defect;
		throw archive.unloadable(defective, defect);
	}

	/** @param type with '/' between the parts of its name */
	private boolean isHandler(String type, int depth) {
		Boolean known = isHandler.putIfAbsent(type, false); /* supertypes may be cyclic */
		boolean found;

		if (known != null)
			return known;
		found = HandlerKind.named(type.replace('/', '.')) != null;
		if (!found && depth < DEPTH_MAX && !type.startsWith("java/"))
			for (String supertype : supertypesOf(type))
				found = found || isHandler(supertype, depth + 1);
		isHandler.put(type, found);
		return found;
	}

	private List<String> supertypesOf(String type) {
		ClassHead head;

		if (concrete.containsKey(type))
			return concrete.get(type);
		head = ClassHead.read(ClassLoader.getSystemResourceAsStream(type + ".class"));
		return head != null ? head.supertypes : List.of();
	}
}
