/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import jsl.agent.error.Refusal;
import jsl.agent.error.Traces;
import jsl.agent.protocol.Frame;

/**
 * Opens the archive and the jars of a job, and fills the two directories of their bundle; see
 * lib/runner/files/bundle.h. It runs none of their code.
 *
 * The task root gets the files of the archive. The other directory gets the links 0.jar, 1.jar
 * and so on, which are the class path. So no name from a user is part of a command line.
 */
public final class Unpacker {
	private static final int PATH_MAX = 512; /* JSL_RUNNER__BUNDLE_PATH_MAX */
	private static final long NESTED_MAX = 1L << 30; /* bytes in all jars of lib/ */
	private static final int MANIFEST_MAX = 8 << 20; /* bytes */
	private static final int ATTRIBUTE_MAX = 4000; /* characters */
	private static final int NAME_MAX = 100; /* characters of the name of a copy */
	private static final String LIB = "lib/";
	/** These attributes work only in a jar. Without them the classes are files, as in Lambda. */
	private static final String[] OF_JARS = {"Main-Class", "Multi-Release", "Sealed",
		"Implementation-Version", "Specification-Version"};

	private final Archive bundle;
	private final Frame facts;
	private int pathLength;
	private long unpacked; /* bytes of all entries */
	private long directoryBytes;
	private long nested;
	private long diskBytes;
	private int needed; /* the highest of the oldest class versions */
	private String neededBy = "";

	private Unpacker(Archive bundle) throws IOException {
		this.bundle = bundle;
		facts = new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED);
	}

	/**
	 * Returns the frame that ends the job.
	 *
	 * @param files the archive, if the bundle has one, and then the jars
	 */
	public static Frame run(Archive bundle, List<JobFiles.Stored> files) throws IOException {
		try {
			return new Unpacker(bundle).openAll(files);
		} catch (Refusal e) {
			return e.frame();
		} catch (IOException e) {
			return new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_NO_ENTRY)
				.put(Frame.MESSAGE, String.valueOf(e.getMessage()));
		} catch (OutOfMemoryError e) {
			return new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_NO_MEMORY);
		}
	}

	private Frame openAll(List<JobFiles.Stored> files) throws IOException, Refusal {
		int firstJar = bundle.task != null ? 1 : 0;

		clear(bundle.jars);
		for (int i = 0; i < files.size(); i++) {
			JobFiles.Stored file = files.get(i);
			String label = !file.name.isEmpty() ? Traces.clip(file.name, NAME_MAX)
				: i < firstJar ? "The archive" : "jars[" + (i - firstJar) + "]";

			try (Zip zip = new Zip(file.path, label)) {
				open(new ZipTree(zip), placeOfCopy(i, file.name), i < firstJar);
			}
		}
		return facts.put(Frame.NAME, neededBy).put(Frame.UNPACKED, ByteBuffer.allocate(16)
			.putLong(diskBytes).putInt(pathLength).putInt(Archive.javaOf(needed)).array());
	}

	/** An earlier attempt may have lost its sandbox. */
	private static void clear(File directory) throws IOException {
		File[] files = directory.listFiles();

		if (files == null)
			throw new IOException(directory + " cannot be read");
		for (File file : files) {
			if (!Files.isSymbolicLink(file.toPath()) && file.isDirectory())
				clear(file);
			Files.delete(file.toPath());
		}
	}

	/** Some libraries look at the name of their jar, so a harmless one is kept. */
	private File placeOfCopy(int index, String given) throws IOException {
		String name = given.substring(given.lastIndexOf('/') + 1);
		File directory = new File(bundle.jars, String.valueOf(index));
		boolean harmless = name.endsWith(".jar") && name.length() <= NAME_MAX;

		for (char c : name.toCharArray())
			harmless = harmless &&
				(c < 128 && Character.isLetterOrDigit(c) || "._+-".indexOf(c) >= 0);
		Files.createDirectory(directory.toPath());
		return new File(directory, harmless ? name : "unnamed.jar");
	}

	/** The limits of one zip also hold for the bundle. A copy has each name twice. */
	private void count(Zip zip) throws Refusal {
		unpacked += zip.bytes;
		directoryBytes += zip.directoryBytes;
		if (unpacked > Zip.BYTES_MAX)
			throw zip.refusal("and the files before it unpack to more than " +
				(Zip.BYTES_MAX >> 20) + " MB");
		if (directoryBytes > Zip.DIRECTORY_MAX)
			throw zip.refusal("and the files before it have more than " +
				(Zip.DIRECTORY_MAX >> 20) + " MB of names and headers");
	}

	private void open(ZipTree tree, File copy, boolean isArchive) throws IOException, Refusal {
		Attributes manifest;

		count(tree.zip);
		if (bundle.jars.getUsableSpace() - bundle.reserve < tree.diskBytes() + tree.zip.bytes)
			throw new IOException("its disk is full");
		manifest = manifestOf(tree); /* that of a library could keep a compiler from starting */
		if (isArchive) {
			openArchive(tree, manifest, copy);
		} else {
			if (!JarCopy.writeSigned(tree, copy))
				JarCopy.writeUnsigned(tree, copy);
			addToPath(tree, copy);
		}
		diskBytes += copy.length();
		need(tree, tree.oldestClass());
	}

	private void openArchive(ZipTree tree, Attributes manifest, File copy)
			throws IOException, Refusal {
		boolean isJar = JarCopy.writeSigned(tree, copy);
		ZipItem start = tree.items.get("BOOT-INF/classes/" +
			valueOf(manifest, "Start-Class").replace('.', '/') + ".class");

		if (!isJar && needsJar(manifest)) {
			JarCopy.writeUnsigned(tree, copy);
			isJar = true;
		}
		clear(bundle.task);
		diskBytes += tree.extract(bundle.task, !isJar);
		addToPath(tree, isJar ? copy : bundle.task);
		for (String name : librariesOf(tree))
			addLibrary(tree, name);
		if (start != null) /* Spring Boot's own classes are older than the program */
			need(tree, start.classVersion);
		facts.put(Frame.MAIN_CLASS, valueOf(manifest, "Main-Class").replace('/', '.'));
		facts.put(Frame.OPENS, valueOf(manifest, "Add-Opens"));
		facts.put(Frame.EXPORTS, valueOf(manifest, "Add-Exports"));
	}

	private static Attributes manifestOf(ZipTree tree) throws IOException, Refusal {
		ZipItem item = tree.items.get(JarFile.MANIFEST_NAME);
		ByteArrayOutputStream text = new ByteArrayOutputStream();

		if (item == null)
			return new Attributes();
		if (item.size > MANIFEST_MAX)
			throw tree.zip.refusal(item, "has more than " + (MANIFEST_MAX >> 20) + " MB");
		tree.zip.copy(item, text);
		text.write('\n'); /* Java would skip a last line without it */
		try {
			return new Manifest(new ByteArrayInputStream(text.toByteArray())).getMainAttributes();
		} catch (IOException | IllegalArgumentException e) {
			throw tree.zip.refusal(item, "is not valid: " + e.getMessage());
		}
	}

	private static String valueOf(Attributes manifest, String name) {
		String value = manifest.getValue(name);

		return value != null ? Traces.clip(value.trim(), ATTRIBUTE_MAX) : "";
	}

	private static boolean needsJar(Attributes manifest) {
		for (String name : OF_JARS)
			if (manifest.getValue(name) != null)
				return true;
		return false;
	}

	/** macOS adds a file "._NAME" with the attributes of each file. */
	private static TreeSet<String> librariesOf(ZipTree tree) {
		TreeSet<String> names = new TreeSet<>();

		for (String name : tree.items.keySet())
			if (name.startsWith(LIB) && name.endsWith(".jar") &&
					name.indexOf('/', LIB.length()) < 0 && !name.startsWith(LIB + "._"))
				names.add(name);
		return names;
	}

	/**
	 * A jar of lib/ stays packed, so only its directory is checked. If that lies, the program
	 * inflates the jar within its own limits.
	 */
	private void addLibrary(ZipTree tree, String name) throws IOException, Refusal {
		File jar = new File(bundle.task, name);

		try (Zip zip = new Zip(jar, "The nested jar " + Refusal.quote(name))) {
			nested += zip.bytes;
		}
		if (nested > NESTED_MAX)
			throw tree.zip.refusal("has nested jars that unpack to more than " +
				(NESTED_MAX >> 20) + " MB");
		addToPath(tree, jar);
	}

	private void addToPath(ZipTree tree, File target) throws IOException, Refusal {
		if (pathLength == PATH_MAX)
			throw tree.zip.refusal("makes the class path longer than " + PATH_MAX + " jars");
		Files.createSymbolicLink(bundle.link(pathLength++).toPath(), target.toPath());
	}

	private void need(ZipTree tree, int classVersion) {
		if (classVersion <= needed)
			return;
		needed = classVersion;
		neededBy = tree.zip.label;
	}
}
