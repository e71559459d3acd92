/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import jsl.agent.protocol.Frame;

/** The files and the child JVMs with which an archiver builds a class archive. */
final class ArchiveWork {
	private static final int PART_BYTES = 256 << 10;
	private static final int SAID_MAX = 1000;
	/* Only G1 of JDK 17 archives objects. */
	private static final List<String> OPTIONS = Arrays.asList("-XX:-UsePerfData",
		"-XX:-UseContainerSupport", "-XX:+UseG1GC", "-Xmx256m", "-Xlog:disable",
		"-Xlog:all=error:stderr", "-XX:+IgnoreUnrecognizedVMOptions", "-Djava.io.tmpdir=/tmp");

	final Path dir = Files.createTempDirectory("jsl");
	final Path list = dir.resolve("classes");
	final Path archive = dir.resolve("archive");
	final Path input = Files.createFile(dir.resolve("input")); /* of each child */

	ArchiveWork() throws IOException {
	}

	/** The new archive replaces the one of the JDK, so it needs all of those classes too. */
	static byte[] classesOfJdk() throws IOException {
		Path usual = Path.of(System.getProperty("java.home"), "lib", "classlist");

		return Files.isReadable(usual) ? Files.readAllBytes(usual) : new byte[0];
	}

	/** Write the classes of the list to the archive. */
	void dump(List<String> options) throws IOException, InterruptedException {
		List<String> all = new ArrayList<>(List.of("-Xshare:dump",
			"-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + archive));

		all.addAll(options);
		java(all);
	}

	/** Throws an IOException with the start of its output if the JVM fails. */
	void java(List<String> options) throws IOException, InterruptedException {
		List<String> command = new ArrayList<>();
		Process java;
		byte[] said;
		int code;

		command.add(System.getProperty("java.home") + "/bin/java");
		command.addAll(OPTIONS);
		command.addAll(options);
		java = new ProcessBuilder(command).redirectErrorStream(true)
			.redirectInput(input.toFile()).start();
		try (InputStream in = java.getInputStream()) {
			said = in.readNBytes(SAID_MAX);
			in.transferTo(OutputStream.nullOutputStream());
		}
		code = java.waitFor();
		if (code != 0)
			throw new IOException(options.get(0) + " ended with " + code + ": " +
				new String(said, StandardCharsets.UTF_8));
	}

	void send(OutputStream out) throws IOException {
		byte[] part;

		try (InputStream in = Files.newInputStream(archive)) {
			while ((part = in.readNBytes(PART_BYTES)).length > 0)
				new Frame(Frame.ARCHIVE).put(Frame.PART, part).send(out);
		}
	}

	/** A sandbox removes these files by itself, but there may be none. */
	void clean() throws IOException {
		Files.deleteIfExists(input);
		Files.deleteIfExists(list);
		Files.deleteIfExists(archive);
		Files.deleteIfExists(dir);
	}
}
