/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.junit;

import java.util.List;
import jsl.agent.error.Traces;

/**
 * The message of a test that has failed: the exception, its causes, and the frames that tell
 * where. The methods return normally even if those of the exception fail.
 */
final class TestFailure {
	private static final int HEADLINE_MAX = 1200; /* characters */
	private static final int FRAMES_MAX = 8;
	private static final int CAUSES_MAX = 3;
	private static final String[] MACHINERY = {"org.junit.", "junit.", "jsl.agent.",
		"jdk.internal.reflect.", "java.lang.reflect."};

	private TestFailure() {
	}

	/** @param types the top-level types of the job */
	static String text(Throwable thrown, List<String> types) {
		StringBuilder text = new StringBuilder();
		Throwable t = thrown;

		try {
			for (int i = 0; t != null && i <= CAUSES_MAX; i++, t = t.getCause()) {
				text.append(i > 0 ? "\nCaused by: " : "").append(headline(t));
				appendFrames(text, t, types);
			}
		} catch (Throwable e) {
			text.append(t.getClass().getName());
		}
		return text.toString();
	}

	/** The message of @thrown, or null. */
	static String reason(Throwable thrown) {
		try {
			return Traces.clip(thrown.getMessage(), HEADLINE_MAX);
		} catch (Throwable e) {
			return null;
		}
	}

	/** The class of a failed assertion adds nothing to its message. */
	private static String headline(Throwable t) {
		String message = t instanceof AssertionError ? t.getMessage() : null;

		return Traces.clip(message != null && !message.isBlank() ? message.strip() : t.toString(),
			HEADLINE_MAX);
	}

	/** The frames down to the job's last one. Of an assertion, only the job's. */
	private static void appendFrames(StringBuilder text, Throwable t, List<String> types) {
		StackTraceElement[] frames = t.getStackTrace();
		int end = frames.length;
		int shown = 0;

		while (end > 0 && !isIn(frames[end - 1], types))
			end--;
		for (int i = 0; i < end && shown <= FRAMES_MAX; i++)
			if (isIn(frames[i], types) || !(t instanceof AssertionError || isMachinery(frames[i])))
				text.append(shown++ < FRAMES_MAX ? "\n\tat " + frames[i] : "\n\t...");
	}

	private static boolean isIn(StackTraceElement frame, List<String> types) {
		String name = frame.getClassName();

		for (int end = name.length(); end > 0; end = name.lastIndexOf('$', end - 1))
			if (types.contains(name.substring(0, end)))
				return true;
		return false;
	}

	private static boolean isMachinery(StackTraceElement frame) {
		for (String prefix : MACHINERY)
			if (frame.getClassName().startsWith(prefix))
				return true;
		return false;
	}
}
