/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.error;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Explains the failure of a library that unpacks native code to /tmp and loads it there. */
final class NativeCode {
	private static final String ADVICE = "jsl: A library needs native code, but /tmp and the " +
		"program's files are not executable. ";
	/** The text of the C library, and that of SQLite's driver, which hides the first. */
	private static final String[] SIGNS =
		{"failed to map segment from shared object", "No native library "};
	private static final int DEPTH_MAX = 64; /* of causes: they may be cyclic */

	private NativeCode() {
	}

	/** A line for the end of the trace of @thrown, or "". */
	static String advice(Throwable thrown) throws IOException {
		int depth = 0;

		for (Throwable t = thrown; t != null && depth++ < DEPTH_MAX; t = t.getCause())
			if (hasSign(Traces.headline(t)))
				return isForbidden() ? ADVICE + remedy() : "";
		return "";
	}

	private static String remedy() {
		return Boolean.getBoolean("jsl.application") ? "Deploy the function with --native.\n"
			: "An administrator can allow that with functions { native = yes }.\n";
	}

	private static boolean hasSign(String headline) {
		for (String sign : SIGNS)
			if (headline.contains(sign))
				return true;
		return false;
	}

	private static boolean isForbidden() throws IOException {
		for (String mount : Files.readAllLines(Path.of("/proc/self/mounts")))
			if (mount.startsWith("tmpfs /tmp ") && mount.contains("noexec"))
				return true;
		return false;
	}
}
