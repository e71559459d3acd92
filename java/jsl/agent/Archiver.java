/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import jsl.agent.protocol.Frame;

/**
 * Builds a class archive (class-data sharing) for later JVMs of this JDK, and sends it in
 * parts. It starts two JVMs. The first one does what a compiler or a run JVM does before
 * its first job, and lists the classes that it loads. The second one writes these classes
 * to the archive. This box never runs submitted code.
 */
final class Archiver {
	private Archiver() {
	}

	/** @param mode of the JVMs that will map the archive */
	static void serve(String mode, boolean junit, OutputStream out) throws IOException {
		Frame ended = new Frame(Frame.ENDED);
		ArchiveWork work = new ArchiveWork();

		new Frame(Frame.READY).put(Frame.NAME, System.getProperty("java.version")).send(out);
		try {
			build(work, mode, junit);
			work.send(out);
			ended.put(Frame.OUTCOME, Frame.RUN_RETURNED);
		} catch (IOException | InterruptedException e) {
			ended.put(Frame.OUTCOME, Frame.RUN_THREW).put(Frame.TEXT, e.toString());
		} finally {
			work.clean();
		}
		ended.send(out);
	}

	private static void build(ArchiveWork work, String mode, boolean junit)
			throws IOException, InterruptedException {
		String classPath = System.getProperty("java.class.path");

		/* A compiler that has read half a request stops warming up. */
		Files.write(work.input, mode.equals("run") ? new byte[] {0, 0, 0, 1, Frame.REHEARSE}
			: new byte[1]);
		/*
		 * The first JVM needs the same option as compilers, for compiler/Tasks.java.
		 * The second one must not have it, or the archive would lack the module
		 * graph.
		 */
		work.java(List.of("-XX:DumpLoadedClassList=" + work.list,
			"--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED",
			"-Djsl.classpath=" + System.getProperty("jsl.classpath", ""),
			"-cp", classPath, Main.class.getName(), "rehearse", mode, junit ? "junit" : ""));
		Files.write(work.list, ArchiveWork.classesOfJdk(), StandardOpenOption.APPEND);
		work.dump(List.of("-cp", classPath));
	}
}
