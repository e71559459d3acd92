/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import java.util.TreeSet;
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
	static final int PATH_MAX = 512; /* JSL_RUNNER__BUNDLE_PATH_MAX */
	private static final long NESTED_MAX = 1L << 30; /* bytes in all jars of lib/, by default */
	private static final int NESTED_RATIO = 4; /* of that limit to a raised size limit */
	private static final int NAME_MAX = 100; /* characters of the name of a copy */
	private static final String LIB = "lib/";
	/** See lib/spec/jar_pack.h. */
	private static final String PACK_MARKER = "/jar pack for jsl 0.5 or later/";
	/** In the directory layout, each JVM has its own view of the task root as this directory. */
	private static final String WORKING_DIRECTORY = "/proc/self/cwd";

	private final Archive bundle;
	private final Layout layout;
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
		layout = bundle.layout;
		facts = new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED);
	}

	/**
	 * Returns the frame that ends the job.
	 *
	 * @param files the archive, if the bundle has one, then the jars, then the added files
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
		int firstAdded = files.size() - layout.addedFiles;

		clear(bundle.jars);
		if (bundle.task != null)
			clear(bundle.task);
		for (int i = 0; i < firstAdded; i++) {
			JobFiles.Stored file = files.get(i);
			String label = !file.name.isEmpty() ? Traces.clip(file.name, NAME_MAX)
				: i < firstJar ? "The archive" : "jars[" + (i - firstJar) + "]";

			try (Zip zip = new Zip(file.path, label)) {
				if (i < firstJar && layout.isDirectory())
					openDirectory(admit(zip), files.subList(firstAdded, files.size()));
				else if (i >= firstJar && isPack(zip))
					openPack(zip, i);
				else
					open(admit(zip), String.valueOf(i), file.name, i < firstJar);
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

	/**
	 * Some libraries look at the name of their jar, so a harmless one is kept. An executable WAR
	 * recognizes itself by its extension.
	 */
	private File placeOfCopy(String folder, String given, ZipTree tree) throws IOException {
		String extension = tree.hasDirectory("WEB-INF") ? ".war" : ".jar";
		String name = given.substring(given.lastIndexOf('/') + 1);
		File directory = new File(bundle.jars, folder);
		boolean harmless =
			(name.endsWith(".jar") || name.endsWith(extension)) && name.length() <= NAME_MAX;

		for (char c : name.toCharArray())
			harmless = harmless &&
				(c < 128 && Character.isLetterOrDigit(c) || "._+-".indexOf(c) >= 0);
		Files.createDirectory(directory.toPath());
		return new File(directory, harmless ? name : "unnamed" + extension);
	}

	/** The limits of one zip also hold for the bundle. A copy has each name twice. */
	private ZipTree admit(Zip zip) throws Refusal {
		checkSize(zip);
		count(zip.label, zip.bytes);
		directoryBytes += zip.directoryBytes;
		if (directoryBytes > Zip.DIRECTORY_MAX)
			throw zip.refusal("and the files before it have more than " +
				(Zip.DIRECTORY_MAX >> 20) + " MB of names and headers");
		return new ZipTree(zip);
	}

	private void checkSize(Zip zip) throws Refusal {
		if (zip.bytes > layout.maxBytes)
			throw zip.refusal("unpacks to " + layout.excess(zip.bytes));
	}

	private void count(String label, long bytes) throws Refusal {
		unpacked += bytes;
		if (unpacked > layout.maxBytes)
			throw new Refusal(label + " and the files before it unpack to " +
				layout.excess(unpacked));
	}

	private void checkDisk(long bytes) throws IOException {
		if (bundle.jars.getUsableSpace() - bundle.reserve < bytes)
			throw new IOException("its disk is full");
	}

	private void openDirectory(ZipTree tree, List<JobFiles.Stored> added)
			throws IOException, Refusal {
		ApplicationDirectory directory = new ApplicationDirectory(bundle.task);

		checkDisk(tree.diskBytes());
		tree.setTimeOfUndatedFiles(bundle.timeMs);
		diskBytes += tree.extract(bundle.task, true);
		for (JobFiles.Stored file : added) {
			count("The file " + Refusal.quote(file.name), file.path.length());
			checkDisk(file.path.length());
			directory.add(file, bundle.timeMs);
			diskBytes += file.path.length();
		}
		if (layout.mainJar != null) {
			try (Zip jar = new Zip(directory.mainJar(layout.mainJar),
					"The main jar " + Refusal.quote(layout.mainJar))) {
				new JarManifest(jar).report(facts, "Main-Class");
			}
			addToPath(tree, new File(WORKING_DIRECTORY, layout.mainJar));
		}
		for (String entry : layout.classPath)
			for (String path : directory.expand(entry))
				addToPath(tree, new File(WORKING_DIRECTORY, path));
		if (pathLength == 0)
			throw new Refusal("The class path " +
				Refusal.quote(String.join(File.pathSeparator, layout.classPath)) +
				" matches no jar. For a directory of classes, give --class-path its name without *");
	}

	private static boolean isPack(Zip zip) {
		return !zip.items.isEmpty() && zip.items.get(0).name.equals(PACK_MARKER);
	}

	/** Each jar is checked and copied like a library of its own, so packs cannot be nested. */
	private void openPack(Zip pack, int index) throws IOException, Refusal {
		File jar = new File(bundle.jars, "packed");

		checkSize(pack);
		for (ZipItem item : pack.items.subList(1, pack.items.size())) {
			checkDisk(item.size);
			try (OutputStream out = new FileOutputStream(jar)) {
				pack.copy(item, out);
			}
			try (Zip zip = new Zip(jar, "The library " + Refusal.quote(item.name))) {
				count(zip.label, Math.max(item.size - zip.bytes, 0)); /* padding is work, too */
				open(admit(zip), index + "-" + pathLength, item.name, false);
			}
			Files.delete(jar.toPath());
		}
	}

	private void open(ZipTree tree, String folder, String name, boolean isArchive)
			throws IOException, Refusal {
		File copy = placeOfCopy(folder, name, tree);
		JarManifest manifest;

		checkDisk(tree.diskBytes() + tree.zip.bytes);
		/* The invalid manifest of a library could keep a compiler from starting. */
		manifest = new JarManifest(tree.zip);
		if (isArchive) {
			openArchive(tree, manifest, copy);
		} else {
			if (!JarCopy.writeSigned(tree, copy))
				JarCopy.writeUnsigned(tree, copy);
			addToPath(tree, copy);
		}
		finishCopy(copy);
		need(tree, tree.oldestClass());
	}

	/** The copy need not exist. A class archive fits only a jar with the same time. */
	private void finishCopy(File copy) {
		copy.setLastModified(bundle.timeMs);
		diskBytes += copy.length();
	}

	private void openArchive(ZipTree tree, JarManifest manifest, File copy)
			throws IOException, Refusal {
		boolean isSigned = JarCopy.writeSigned(tree, copy);
		BootJar boot = layout.extracts && !isSigned ? BootJar.of(tree, manifest) : null;
		ZipItem start = tree.items.get("BOOT-INF/classes/" +
			manifest.get("Start-Class").replace('.', '/') + ".class");

		if (boot != null)
			openExtracted(tree, boot, copy);
		else
			openWhole(tree, manifest, copy, isSigned);
		for (String name : librariesOf(tree))
			addLibrary(tree, name);
		if (start != null) /* Spring Boot's own classes are older than the program */
			need(tree, start.classVersion);
		manifest.report(facts, boot != null ? "Start-Class" : "Main-Class");
	}

	/** @param isSigned the copy has been written with its signature */
	private void openWhole(ZipTree tree, JarManifest manifest, File copy, boolean isSigned)
			throws IOException, Refusal {
		boolean isJar = isSigned;

		if (!isJar && manifest.needsJar()) {
			isJar = !LambdaPackage.is(tree, layout);
			if (isJar)
				JarCopy.writeUnsigned(tree, copy);
			else
				applyWithoutJar(tree, manifest);
		}
		diskBytes += tree.extract(bundle.task, !isJar);
		addToPath(tree, isJar ? copy : bundle.task);
	}

	/** As with the launcher, the resources of the libraries have the time of the application. */
	private void openExtracted(ZipTree tree, BootJar boot, File copy) throws IOException, Refusal {
		JarCopy.writePart(tree, boot.application, copy);
		addToPath(tree, copy);
		if (!boot.shadowed.isEmpty()) {
			File second = placeOfCopy("shadowed", "", tree);

			JarCopy.writePart(tree, boot.shadowed, second);
			addToPath(tree, second);
			finishCopy(second);
		}
		diskBytes += tree.extract(bundle.task, false);
		for (String name : boot.libraries) {
			new File(bundle.task, name).setLastModified(bundle.timeMs);
			addLibrary(tree, name);
		}
	}

	private void applyWithoutJar(ZipTree tree, JarManifest manifest) throws IOException, Refusal {
		if (Boolean.parseBoolean(manifest.get("Multi-Release")))
			LambdaPackage.selectRelease(tree, layout.handlerJava);
		if (manifest.hasVersions())
			PackageVersions.writeList(tree, bundle.packageList());
	}

	private static TreeSet<String> librariesOf(ZipTree tree) {
		TreeSet<String> names = new TreeSet<>();

		for (String name : tree.items.keySet())
			if (name.startsWith(LIB) && name.indexOf('/', LIB.length()) < 0 &&
					Archive.isJar(name.substring(LIB.length())))
				names.add(name);
		return names;
	}

	/**
	 * A nested jar stays packed, so only its directory is checked. If that lies, the program
	 * inflates the jar within its own limits.
	 */
	private void addLibrary(ZipTree tree, String name) throws IOException, Refusal {
		File jar = new File(bundle.task, name);
		long nestedMax = Math.max(NESTED_MAX, NESTED_RATIO * layout.maxBytes);

		try (Zip zip = new Zip(jar, "The nested jar " + Refusal.quote(name))) {
			checkSize(zip);
			nested += zip.bytes;
		}
		if (nested > nestedMax)
			throw tree.zip.refusal("has nested jars that unpack to more than " +
				(nestedMax >> 20) + " MB. " + layout.sizeRemedy);
		addToPath(tree, jar);
	}

	private void addToPath(ZipTree tree, File target) throws IOException, Refusal {
		if (pathLength == PATH_MAX)
			throw tree.zip.refusal("makes the class path longer than " + PATH_MAX + " jars. " +
				"List them in the Class-Path of a jar, and start that jar with --main-jar");
		Files.createSymbolicLink(bundle.link(pathLength++).toPath(), target.toPath());
	}

	private void need(ZipTree tree, int classVersion) {
		if (classVersion <= needed)
			return;
		needed = classVersion;
		neededBy = tree.zip.label;
	}
}
