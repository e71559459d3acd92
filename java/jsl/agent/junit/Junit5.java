/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.junit;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs tests on the JUnit Platform, from version 1.4 on. java/stubs declares the types that this
 * class uses.
 */
final class Junit5 implements TestExecutionListener {
	private static final String SAMPLE_TAG = "sample";

	private final TestReport report;
	private final Launcher launcher = LauncherFactory.create();
	private final TestPlan plan;
	private final Map<String, TestReport.Node> nodes = new ConcurrentHashMap<>();

	/** Add the tests of @classes to @report. Those of JUnit 4 belong to the class Junit4. */
	Junit5(TestReport report, List<Class<?>> classes, boolean onlySamples) {
		LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
			.filters(EngineFilter.excludeEngines("junit-vintage"));

		this.report = report;
		if (onlySamples)
			request.filters(TagFilter.includeTags(SAMPLE_TAG));
		for (Class<?> type : classes)
			request.selectors(DiscoverySelectors.selectClass(type));
		plan = launcher.discover(request.build());
		for (TestIdentifier engine : plan.getRoots())
			addAll(engine);
	}

	private void addAll(TestIdentifier test) {
		add(test, test.getSource().orElse(null));
		for (TestIdentifier child : plan.getChildren(test))
			addAll(child);
	}

	private void add(TestIdentifier test, TestSource source) {
		TestReport.Node parent = nodes.getOrDefault(test.getParentId().orElse(""), report.root);
		String title = test.getDisplayName();
		TestReport.Node node;

		if (source instanceof MethodSource) {
			String method = ((MethodSource)source).getMethodName();

			node = report.add(parent, title.startsWith(method + "(") ? method : title,
				isSample(test), true);
		} else if (source instanceof ClassSource && !test.isTest()) {
			node = report.addClass(parent, ((ClassSource)source).getClassName(), isSample(test));
		} else {
			node = report.add(parent, title, isSample(test), test.isTest());
		}
		nodes.put(test.getUniqueId(), node);
	}

	private static boolean isSample(TestIdentifier test) {
		for (TestTag tag : test.getTags())
			if (tag.getName().equals(SAMPLE_TAG))
				return true;
		return false;
	}

	void run() {
		launcher.execute(plan, this);
	}

	/** Its source is that of the method that has made it. */
	@Override
	public void dynamicTestRegistered(TestIdentifier test) {
		add(test, null);
	}

	@Override
	public void executionStarted(TestIdentifier test) {
		report.begin(nodes.get(test.getUniqueId()));
	}

	@Override
	public void executionSkipped(TestIdentifier test, String reason) {
		report.skip(nodes.get(test.getUniqueId()), reason);
	}

	@Override
	public void executionFinished(TestIdentifier test, TestExecutionResult result) {
		TestReport.Node node = nodes.get(test.getUniqueId());
		Throwable thrown = result.getThrowable().orElse(null);

		if (result.getStatus() == TestExecutionResult.Status.FAILED)
			report.fail(node, thrown != null ? thrown : new AssertionError());
		else if (result.getStatus() == TestExecutionResult.Status.ABORTED)
			report.abort(node, thrown != null ? thrown : new Exception());
		else if (test.isTest())
			report.pass(node);
		else if (test.getSource().orElse(null) instanceof MethodSource)
			report.endMaker(node);
	}
}
