/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.junit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jsl.agent.error.Traces;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.Types;

/**
 * The tests of a run as a tree, whichever JUnit has found them. The runner gets a frame for each
 * change of a test, so it knows them all if the JVM ends early. Tests may run in parallel.
 */
final class TestReport {
	/* enum jsl_test_outcome */
	static final int NOT_RUN = 0;
	static final int UNFINISHED = 1;
	static final int PASSED = 2;
	static final int FAILED = 3;
	static final int THREW = 4;
	static final int SKIPPED = 5;

	private static final int NAME_MAX = 200; /* characters */
	private static final int GROUP = -1;

	/** The parent of the nodes that have no other. */
	final Node root = new Node(null, "JUnit", "", false);
	private final OutputStream out;
	private final Types types;
	private final List<Node> tests = new ArrayList<>(); /* by their ids */
	private final Map<String, Integer> names = new HashMap<>(); /* how many tests have each */
	private boolean announced;
	private int passed;
	private int firstFailure = NOT_RUN;

	/** A test, or a group of tests such as a class. */
	static final class Node {
		final String name;
		final String className;
		final boolean sample;
		private final Node parent;
		private final List<Node> children = new ArrayList<>();
		private boolean isClass;
		private int id = GROUP;
		private String uniqueName;
		private int outcome = NOT_RUN;
		private long beganNs;

		private Node(Node parent, String name, String className, boolean sample) {
			this.parent = parent;
			this.name = name;
			this.className = className;
			this.sample = sample;
		}

		boolean hasEnded() {
			return outcome > UNFINISHED;
		}
	}

	TestReport(OutputStream out, Types types) {
		this.out = out;
		this.types = types;
	}

	/** Add a group for the class with the binary name @className. */
	synchronized Node addClass(Node parent, String className, boolean sample) {
		String name = className.substring(className.lastIndexOf('.') + 1).replace('$', '.');
		Node node = link(new Node(parent, name, className, sample || parent.sample));

		node.isClass = true;
		return node;
	}

	/**
	 * Add a method, or a part of a method. A method that makes its tests while it runs counts
	 * as one test until then. Its first test takes its place.
	 */
	synchronized Node add(Node parent, String title, boolean sample, boolean isTest) {
		String separator = title.startsWith("[") ? "" : parent.isClass ? "." : " > ";
		Node node = link(new Node(parent, Traces.clip(parent.name + separator + title, NAME_MAX),
			parent.className, sample || parent.sample));

		if (isTest)
			count(node);
		return node;
	}

	private static Node link(Node node) {
		node.parent.children.add(node);
		return node;
	}

	private void count(Node node) {
		Node holder = node.parent;

		while (holder != null && (holder.id == GROUP || holder.hasEnded()))
			holder = holder.parent;
		if (holder != null) {
			node.id = holder.id;
			holder.id = GROUP;
			tests.set(node.id, node);
		} else {
			node.id = tests.size();
			tests.add(node);
		}
		node.uniqueName = unique(node.name);
		if (announced)
			send(node, "", 0);
	}

	private String unique(String name) {
		int n = names.getOrDefault(name, 0) + 1;

		names.put(name, n);
		return n == 1 ? name : unique(name + " (" + n + ")");
	}

	/** All tests that JUnit knows ahead are added. */
	synchronized void announce() {
		announced = true;
		for (Node test : tests)
			send(test, "", 0);
	}

	synchronized void begin(Node node) {
		if (node.hasEnded())
			return;
		node.outcome = UNFINISHED;
		node.beganNs = System.nanoTime();
		if (node.id != GROUP)
			send(node, "", 0);
	}

	synchronized void pass(Node node) {
		if (node.id != GROUP && !node.hasEnded())
			end(node, PASSED, "");
	}

	/** This also ends the tests below @node. @reason may be null. */
	synchronized void skip(Node node, String reason) {
		endAll(node, SKIPPED, reason != null ? reason : "");
	}

	/** An assumption does not hold. With support that fails, because the job can cause it. */
	void abort(Node node, Throwable thrown) {
		if (types.support().isEmpty())
			skip(node, TestFailure.reason(thrown));
		else
			fail(node, thrown);
	}

	/** A @method that makes tests has returned. If it has made none, it counts as aborted. */
	synchronized void endMaker(Node method) {
		endAll(method, types.support().isEmpty() ? SKIPPED : THREW, "The method has made no test");
	}

	/**
	 * This also ends the tests below @node. If all have ended, as before a failing @AfterAll,
	 * the failure becomes a further test.
	 */
	void fail(Node node, Throwable thrown) {
		int outcome = thrown instanceof AssertionError ? FAILED : THREW;
		String message = TestFailure.text(thrown, types.all()); /* it runs the job's code */

		synchronized (this) {
			if (endAll(node, outcome, message) > 0)
				return;
			Node extra = link(new Node(root, node.name, node.className, node.sample));

			count(extra);
			end(extra, outcome, message);
		}
	}

	/** Returns how many tests it has ended. */
	private int endAll(Node node, int outcome, String message) {
		int n = 0;

		if (node.id != GROUP && !node.hasEnded()) {
			end(node, outcome, message);
			n++;
		}
		for (Node child : node.children)
			n += endAll(child, outcome, message);
		return n;
	}

	private void end(Node test, int outcome, String message) {
		long ns = test.outcome == UNFINISHED ? System.nanoTime() - test.beganNs : 0;

		test.outcome = outcome;
		if (outcome == PASSED)
			passed++;
		else if (outcome != SKIPPED && firstFailure == NOT_RUN)
			firstFailure = outcome;
		send(test, message, ns / 1000);
	}

	/** JUnit has returned. A test that it has left out without a word has failed. */
	synchronized void finish() {
		endAll(root, THREW, "JUnit has not reported the end of this test");
	}

	private void send(Node test, String message, long us) {
		try {
			new Frame(Frame.TEST)
				.put(Frame.ID, ByteBuffer.allocate(4).putInt(test.id).array())
				.put(Frame.NAME, test.uniqueName)
				.put(Frame.TEST_CLASS, test.className)
				.put(Frame.MESSAGE, message)
				.put(Frame.TEST_STATE, ByteBuffer.allocate(10).put((byte)test.outcome)
					.put((byte)(test.sample ? 1 : 0)).putLong(us).array())
				.put(Frame.TEST_TOTALS, ByteBuffer.allocate(9).putInt(tests.size())
					.putInt(passed).put((byte)firstFailure).array())
				.send(out);
		} catch (IOException e) {
			/* the program has closed the pipe, so its run never ends well */
		}
	}
}
