/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.fuzz;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** A parser of the agent, with its properties. */
public interface Target {
	/**
	 * Parse @input, and throw if a property fails. Returns a short text about the outcome. The
	 * fuzzer builds on inputs with a new text, so it should have few details.
	 */
	String run(byte[] input) throws Exception;

	/** The number of inputs in a run as a test. */
	default int testRounds() {
		return 100_000;
	}

	/** Seeds beside the corpus. @param tests the directory of that name */
	default List<byte[]> moreSeeds(Path tests) throws IOException {
		return List.of();
	}

	static void must(boolean holds, String property) {
		if (!holds)
			throw new AssertionError(property);
	}

	static String latin1(byte[] bytes) {
		return new String(bytes, StandardCharsets.ISO_8859_1);
	}

	static byte[] latin1(String text) {
		return text.getBytes(StandardCharsets.ISO_8859_1);
	}

	/** @message without its numbers, and without the quotes from an input. */
	static String gist(String message) {
		return message.replaceAll("(?s)\".*\"|[0-9]+", "");
	}
}
