/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import jsl.agent.error.Refusal;
import jsl.agent.files.Archive;
import jsl.agent.fuzz.Target;
import jsl.agent.handler.NoHandler;
import jsl.agent.protocol.Frame;

/**
 * The search for a handler reads the input as the file H.class of an archive. It may only find
 * nothing, or refuse that class: this JVM cannot load it.
 */
public final class FuzzClassFile implements Target {
	private final Archive archive = new Archive();

	public FuzzClassFile(File top) {
		archive.field(Frame.JARS, top.getPath().getBytes(StandardCharsets.UTF_8));
		archive.link(0).mkdirs();
	}

	@Override
	public int testRounds() {
		return 2000;
	}

	@Override
	public String run(byte[] input) throws IOException {
		Files.write(new File(archive.link(0), "H.class").toPath(), input);
		try {
			Target.must(ArchiveSearch.find(archive) == null, "it finds only a class that it loads");
			return "none";
		} catch (NoHandler | Refusal e) {
			Target.must(Target.latin1(input).contains("Handler"), "a candidate names an interface");
			return "candidate of " + input.length / 16;
		}
	}
}
