/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.junit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.experimental.categories.Category;
import org.junit.runner.Description;
import org.junit.runner.Request;
import org.junit.runner.Runner;
import org.junit.runner.manipulation.Filter;
import org.junit.runner.manipulation.NoTestsRemainException;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;
import org.junit.runner.notification.RunNotifier;

/** Runs tests of JUnit 3 and 4. java/stubs declares the types that this class uses. */
final class Junit4 extends RunListener {
	private final TestReport report;
	private final List<Runner> runners = new ArrayList<>();
	/** Parameterized tests may have equal descriptions. */
	private final Map<Description, List<TestReport.Node>> nodes = new HashMap<>();
	/** The tests that run, each with its first failure or null. */
	private final Map<Description, Throwable> running = new HashMap<>();

	/** Accepts the samples of a runner, and the groups that contain them. */
	private static final class Samples extends Filter {
		private final Set<Description> accepted = new HashSet<>();

		/**
		 * Removes the hidden tests from @runner. Returns false if it has no samples, or if it
		 * ignores filters and would still run a hidden test.
		 */
		static boolean select(Runner runner) {
			Samples samples = new Samples();

			samples.collect(runner.getDescription(), false);
			try {
				samples.apply(runner);
			} catch (NoTestsRemainException e) {
				return false;
			}
			return samples.acceptsAll(runner.getDescription());
		}

		/** Returns true if @description is a sample or contains a sample. */
		private boolean collect(Description description, boolean inSample) {
			boolean sample = inSample || isSample(description.getAnnotation(Category.class)) ||
				isSampleClass(load(description.getClassName()));
			boolean found = sample;

			for (Description child : description.getChildren())
				found |= collect(child, sample);
			if (found)
				accepted.add(description);
			return found;
		}

		private boolean acceptsAll(Description description) {
			for (Description child : description.getChildren())
				if (!acceptsAll(child))
					return false;
			return shouldRun(description);
		}

		@Override
		public boolean shouldRun(Description description) {
			return accepted.contains(description);
		}

		@Override
		public String describe() {
			return "samples";
		}
	}

	/** Add the tests of @classes to @report. A class in a suite runs only there. */
	Junit4(TestReport report, List<Class<?>> classes, boolean onlySamples) {
		List<Runner> all = new ArrayList<>();
		Set<String> inSuites = new HashSet<>();

		this.report = report;
		for (Class<?> type : classes) {
			Runner runner = Request.aClass(type).getRunner();

			all.add(runner);
			addMembers(runner.getDescription(), type.getName(), inSuites);
		}
		for (int i = 0; i < all.size(); i++) {
			if (inSuites.contains(classes.get(i).getName()))
				continue;
			if (onlySamples && !Samples.select(all.get(i)))
				continue;
			runners.add(all.get(i));
			add(report.root, all.get(i).getDescription());
		}
	}

	private static void addMembers(Description suite, String own, Set<String> members) {
		for (Description child : suite.getChildren()) {
			if (!child.getClassName().equals(own))
				members.add(child.getClassName());
			addMembers(child, own, members);
		}
	}

	private TestReport.Node add(TestReport.Node parent, Description description) {
		String method = description.getMethodName();
		boolean sample = isSample(description.getAnnotation(Category.class));
		TestReport.Node node = classOf(parent, description);

		/* An ignored class has no children. The name of a method has its parameters. */
		if (description.isTest())
			node = report.add(node, method != null ? method : "all", sample, true);
		if (!nodes.containsKey(description))
			nodes.put(description, new ArrayList<>());
		nodes.get(description).add(node);
		for (Description child : description.getChildren())
			add(node, child);
		return node;
	}

	/** A group for @description, unless it is a test of the class of @parent. */
	private TestReport.Node classOf(TestReport.Node parent, Description description) {
		Class<?> type = load(description.getClassName());
		String name = type != null ? type.getName() : parent.className;

		if (description.isTest() && name.equals(parent.className))
			return parent;
		return report.addClass(parent, name, isSampleClass(type));
	}

	/** Returns null if @name is no class. JUnit's own method would initialize the class. */
	private static Class<?> load(String name) {
		try {
			return Class.forName(name, false, ClassLoader.getSystemClassLoader());
		} catch (ClassNotFoundException e) {
			return null;
		}
	}

	private static boolean isSampleClass(Class<?> type) {
		return type != null && isSample(type.getAnnotation(Category.class));
	}

	private static boolean isSample(Category category) {
		for (Class<?> type : category != null ? category.value() : new Class<?>[0])
			if (type.getSimpleName().equals("Sample"))
				return true;
		return false;
	}

	private TestReport.Node nodeOf(Description description) {
		List<TestReport.Node> twins = nodes.get(description);

		if (twins == null) /* its runner has not announced it */
			return add(report.root, description);
		while (twins.size() > 1 && twins.get(0).hasEnded())
			twins.remove(0);
		return twins.get(0);
	}

	void run() {
		RunNotifier notifier = new RunNotifier();

		notifier.addListener(this); /* JUnit calls it in one thread at a time */
		for (Runner runner : runners)
			runner.run(notifier);
	}

	@Override
	public void testStarted(Description description) {
		running.put(description, null);
		report.begin(nodeOf(description));
	}

	/** A test and its @After may both fail. A class fails without a start and an end. */
	@Override
	public void testFailure(Failure failure) {
		if (running.containsKey(failure.getDescription()))
			running.putIfAbsent(failure.getDescription(), failure.getException());
		else
			report.fail(nodeOf(failure.getDescription()), failure.getException());
	}

	@Override
	public void testAssumptionFailure(Failure failure) {
		running.remove(failure.getDescription());
		report.abort(nodeOf(failure.getDescription()), failure.getException());
	}

	@Override
	public void testIgnored(Description description) {
		report.skip(nodeOf(description), "The test has @Ignore");
	}

	@Override
	public void testFinished(Description description) {
		if (!running.containsKey(description))
			return;
		Throwable thrown = running.remove(description);

		if (thrown != null)
			report.fail(nodeOf(description), thrown);
		else
			report.pass(nodeOf(description));
	}
}
