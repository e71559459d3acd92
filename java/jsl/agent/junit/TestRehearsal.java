/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.junit;

import java.io.OutputStream;
import java.lang.reflect.Method;
import java.util.List;
import jsl.agent.program.Launch;
import jsl.agent.protocol.Types;

/**
 * Runs in a JVM for JUnit that waits, or whose classes are listed for an archive. It loads and
 * generates what most suites need, which takes longer than most suites.
 */
public final class TestRehearsal {
	private TestRehearsal() {
	}

	/** Java ignores the annotation of a JUnit that is missing. */
	public static final class Tests {
		@org.junit.Test
		public void four() throws ReflectiveOperationException {
			assertEqual("org.junit.Assert");
		}

		@org.junit.jupiter.api.Test
		void five() throws ReflectiveOperationException {
			assertEqual("org.junit.jupiter.api.Assertions");
		}

		private static void assertEqual(String type) throws ReflectiveOperationException {
			Method equal =
				Class.forName(type).getMethod("assertEquals", Object.class, Object.class);

			equal.invoke(null, 1, 1);
			equal.invoke(null, 1, 2);
		}
	}

	public static void run() {
		Types types = new Types();
		TestRun run;

		types.add(Types.encode(Tests.class.getName(), true, false));
		run = new TestRun(null, OutputStream.nullOutputStream(), types, List.of(), false);
		run.start();
		Launch.await(run);
	}
}
