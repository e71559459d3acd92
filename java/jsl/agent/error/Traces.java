/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.error;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stack traces as the program would print them, but without the frames of this agent. A
 * trace in a result has a maximum length.
 */
public final class Traces {
	/** The simple name of the generated class that calls a program's entry point. */
	public static final String CALLER_CLASS = "jsl$Main";
	static final int TEXT_MAX = 64 << 10; /* characters */
	private static final int HEADLINE_MAX = 500; /* characters */
	private static final int DEPTH_MAX = 64; /* of causes: they may be cyclic */

	/** Keeps the beginning, and throws when it is full, which stops the printing. */
	private static final class Bounded extends Writer {
		final StringBuilder text = new StringBuilder();

		@Override
		public void write(char[] chars, int from, int length) {
			int room = Math.min(length, TEXT_MAX - text.length());

			text.append(chars, from, room);
			if (room < length)
				throw new IndexOutOfBoundsException();
		}

		@Override
		public void flush() {
		}

		@Override
		public void close() {
		}
	}

	private Traces() {
	}

	/** Remove the frames of the agent and of its reflection from the end. */
	public static void trim(Throwable thrown) {
		int depth = 0;

		for (Throwable t = thrown; t != null && depth++ < DEPTH_MAX; t = t.getCause()) {
			StackTraceElement[] frames = t.getStackTrace();
			int keep = frames.length;

			while (keep > 0 && isOurs(frames[keep - 1].getClassName()))
				keep--;
			if (keep < frames.length)
				t.setStackTrace(Arrays.copyOf(frames, keep));
		}
	}

	/**
	 * For a handler, which also calls the agent: remove the agent's frames wherever they are,
	 * in causes and suppressed exceptions too. Returns normally even if the methods of @thrown
	 * fail.
	 */
	public static void hideAgent(Throwable thrown) {
		List<Throwable> all = new ArrayList<>(List.of(thrown));

		try {
			for (int i = 0; i < all.size() && i < DEPTH_MAX; i++) {
				Throwable t = all.get(i);
				Throwable cause = t.getCause();

				t.setStackTrace(withoutAgent(t.getStackTrace()));
				if (cause != null)
					all.add(cause);
				all.addAll(Arrays.asList(t.getSuppressed()));
			}
		} catch (Throwable e) {
			/* the rest is printed as it is */
		}
	}

	private static StackTraceElement[] withoutAgent(StackTraceElement[] frames) {
		List<StackTraceElement> kept = new ArrayList<>();
		int end = frames.length;

		while (end > 0 && (isOurs(frames[end - 1].getClassName()) ||
				frames[end - 1].getClassName().equals("java.lang.Class")))
			end--;
		for (int i = 0; i < end; i++)
			if (!frames[i].getClassName().startsWith("jsl.agent."))
				kept.add(frames[i]);
		return kept.toArray(new StackTraceElement[0]);
	}

	private static boolean isOurs(String className) {
		return className.startsWith("jsl.agent.") ||
			className.startsWith("jdk.internal.reflect.") ||
			className.startsWith("java.lang.reflect.") ||
			/* hidden, but the JVM shows them in the errors that it keeps ready */
			className.contains(CALLER_CLASS);
	}

	/** At most @max characters of @text. */
	public static String clip(String text, int max) {
		return text.length() <= max ? text : text.substring(0, max - 3) + "...";
	}

	/**
	 * The class and the message of @thrown. A message that the program computes is left out,
	 * because a second call of its code could change its output.
	 */
	public static String headline(Throwable thrown) {
		String name = thrown.getClass().getName();
		String message = null;

		try {
			if (thrown.getClass().getMethod("getMessage").getDeclaringClass().getModule().isNamed())
				message = thrown.getMessage();
		} catch (NoSuchMethodException | RuntimeException | LinkageError e) {
			/* the name must do */
		}
		return clip(message == null ? name : name + ": " + clip(message, HEADLINE_MAX),
			HEADLINE_MAX);
	}

	/** Lines with remedies for @thrown, or "". Returns normally even if no class can be loaded. */
	public static String advice(Throwable thrown) {
		try {
			return NativeCode.advice(thrown) + MissingLibraries.advice(thrown);
		} catch (Throwable e) {
			return "";
		}
	}

	/**
	 * The trace of @thrown with its causes. Returns normally even if the methods of
	 * @thrown fail.
	 */
	public static String text(Throwable thrown) {
		Bounded out = new Bounded();
		String name = thrown.getClass().getName();

		try {
			trim(thrown);
			thrown.printStackTrace(new PrintWriter(out));
			out.text.append(advice(thrown));
		} catch (IndexOutOfBoundsException e) {
			out.text.append("...\n");
		} catch (Throwable e) {
			out.text.append(name).append(" (its stack trace cannot be printed)\n");
		}
		return out.text.toString();
	}
}
