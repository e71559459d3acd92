/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import jsl.agent.files.ClassListFilter;
import jsl.agent.protocol.Frame;

/**
 * Builds the class archive of an application from the list that one of its instances has sent
 * (W35). This JVM has the class path and the modules of that instance, and passes them on to
 * its children. Those load the application's classes, but initialize none.
 */
final class ApplicationArchiver {
	private static final int OWN_ENTRIES = 2; /* of the class path: the classes and the agent */
	private static final int AOT_SINCE_JDK = 25;

	/** What an archive has. Each of these includes the ones before it. */
	private enum Content {
		BUILT_IN_LOADERS,
		CUSTOM_LOADERS,
		LINKED_CLASSES /* This makes it an AOT cache (JEP 483). */
	}

	private final ArchiveWork work = new ArchiveWork();
	private final List<String> options = new ArrayList<>();
	private final String list;
	private final String classPath;

	private ApplicationArchiver(byte[] list) throws IOException {
		/* The agent has changed java.class.path, and no property has the options. */
		List<String> words =
			List.of(Files.readString(Path.of("/proc/self/cmdline")).split("\0"));

		this.list = new String(list, StandardCharsets.ISO_8859_1);
		for (String word : words.subList(0, words.indexOf("-cp")))
			if (word.startsWith("--") || word.endsWith("UseCompactObjectHeaders"))
				options.add(word);
		classPath = words.get(words.indexOf("-cp") + 1);
	}

	/** Sends the archive, and returns the frame that ends the job. */
	static Frame run(byte[] list, OutputStream out) throws IOException {
		try {
			ApplicationArchiver archiver = new ApplicationArchiver(list);

			archiver.build();
			archiver.work.send(out);
			return new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED);
		} catch (IOException | InterruptedException e) {
			return new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_THREW)
				.put(Frame.MESSAGE, String.valueOf(e.getMessage()).replace('\n', ' '));
		}
	}

	/**
	 * Each attempt asks for less. Java rejects a class of a custom loader whose superclass it has
	 * skipped, a directory in the Class-Path of a jar, and linked classes with some options.
	 */
	private void build() throws IOException, InterruptedException {
		List<String> entries = leadingJars();

		if (Runtime.version().feature() >= AOT_SINCE_JDK &&
				attempt(entries, Content.LINKED_CLASSES))
			return;
		if (!attempt(entries, Content.CUSTOM_LOADERS) &&
				!attempt(entries, Content.BUILT_IN_LOADERS))
			dump(entries.subList(0, OWN_ENTRIES), Content.BUILT_IN_LOADERS);
	}

	/**
	 * Java archives no class from a directory, or from a jar behind one. It needs the real path of
	 * a jar to follow its Class-Path. The worker's own jars, which come last, may change.
	 */
	private List<String> leadingJars() throws IOException {
		List<String> all = List.of(classPath.split(File.pathSeparator));
		List<String> entries = new ArrayList<>(all.subList(0, OWN_ENTRIES));

		for (String entry : all.subList(OWN_ENTRIES, all.size())) {
			File jar = new File(entry);

			if (!jar.isFile() || !Files.isSymbolicLink(jar.toPath()) ||
					jar.getCanonicalPath().contains(File.pathSeparator))
				break;
			entries.add(jar.getCanonicalPath());
		}
		return entries;
	}

	private boolean attempt(List<String> entries, Content content) throws InterruptedException {
		try {
			dump(entries, content);
			return true;
		} catch (IOException e) {
			return false;
		}
	}

	private void dump(List<String> entries, Content content)
			throws IOException, InterruptedException {
		List<String> dump = new ArrayList<>(options);
		List<String> check = new ArrayList<>(List.of("-Xshare:on"));
		List<String> lines = ClassListFilter.apply(list, content != Content.BUILT_IN_LOADERS);

		Files.write(work.list, lines, StandardCharsets.ISO_8859_1);
		Files.write(work.list, ArchiveWork.classesOfJdk(), StandardOpenOption.APPEND);
		if (content == Content.LINKED_CLASSES) {
			Files.write(work.list, ClassListFilter.references(lines), StandardCharsets.ISO_8859_1,
				StandardOpenOption.APPEND);
			dump.add("-XX:+AOTClassLinking");
		}
		dump.addAll(List.of("-cp", String.join(File.pathSeparator, entries)));
		work.dump(dump);
		check.addAll(options);
		check.add("-XX:SharedArchiveFile=" + work.archive);
		check.addAll(List.of("-cp", classPath, "-version"));
		work.java(check);
	}
}
