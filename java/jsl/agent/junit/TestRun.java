/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.junit;

import java.io.OutputStream;
import java.util.List;
import jsl.agent.error.Refusal;
import jsl.agent.protocol.Types;

/**
 * The main thread of a job with junit. All tests are found and announced before the first one
 * runs. The agent's jar has no JUnit, so Junit4 and Junit5 are loaded only for their tests.
 */
public final class TestRun extends Thread {
	private static final String[][] PLATFORM = {
		{"org.junit.platform.launcher.core.LauncherFactory", "junit-platform-launcher"},
		{"org.junit.jupiter.engine.JupiterTestEngine", "junit-jupiter-engine"}};

	private final TestReport report;
	private final TestClasses classes;
	private final List<String> wanted;
	private final boolean onlySamples;
	private Throwable thrown;

	/** @param wanted the names of the classes to run; empty: all */
	public TestRun(ThreadGroup group, OutputStream out, Types types, List<String> wanted,
			boolean onlySamples) {
		super(group, "main");
		report = new TestReport(out, types);
		classes = new TestClasses(types);
		this.wanted = wanted;
		this.onlySamples = onlySamples;
	}

	@Override
	public void run() {
		try {
			classes.find(wanted);
			if (!classes.forPlatform.isEmpty())
				requirePlatform();
			runTests();
		} catch (Throwable e) {
			thrown = e;
		}
	}

	/** The exception that stopped the run, or null if every test has finished. */
	public Throwable thrown() {
		return thrown;
	}

	private void runTests() {
		Junit5 five = classes.forPlatform.isEmpty() ? null :
			new Junit5(report, classes.forPlatform, onlySamples);
		Junit4 four = classes.forJunit4.isEmpty() ? null :
			new Junit4(report, classes.forJunit4, onlySamples);

		report.announce();
		if (five != null)
			five.run();
		if (four != null)
			four.run();
		report.finish();
	}

	/** Tests compile without these jars. */
	private static void requirePlatform() throws Refusal {
		for (String[] part : PLATFORM) {
			try {
				Class.forName(part[0], false, ClassLoader.getSystemClassLoader());
			} catch (ClassNotFoundException | LinkageError e) {
				throw new Refusal("JUnit 5 needs " + part[1] + ".jar and the jars that it " +
					"uses. Add them to jars, or install the package junit5 on the workers");
			}
		}
	}
}
