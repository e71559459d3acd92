/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.error;

import java.io.IOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import jsl.agent.jvm.Threads;
import jsl.agent.protocol.Frame;

/**
 * Finds the reason for the failure of a program in the exception that it threw. Only an
 * exception that Java itself created counts, because a program may write any text into its
 * own. The first stack frame tells who created it. Native code of the JDK ends its messages
 * with the text of the C library, in the locale of the box.
 */
public final class Outcome {
	private static final int DEPTH_MAX = 64; /* of causes: they may be cyclic */

	private Outcome() {
	}

	/**
	 * The outcome for @thrown. Returns normally even if the methods of @thrown fail.
	 */
	public static int of(Throwable thrown) {
		int depth = 0;

		try {
			for (Throwable t = thrown; t != null && depth++ < DEPTH_MAX; t = t.getCause()) {
				int outcome = ofOne(t);

				if (outcome != Frame.RUN_THREW)
					return outcome;
			}
		} catch (Throwable e) {
			/*
			 * the program's own exception class failed: it threw, and nothing
			 * more is known
			 */
		}
		return Frame.RUN_THREW;
	}

	/**
	 * True if the program reached a limit. Then even a void run() counts as failed.
	 */
	public static boolean isLimit(Throwable thrown) {
		int outcome = of(thrown);

		return outcome != Frame.RUN_THREW && outcome != Frame.RUN_NOT_PERMITTED;
	}

	private static int ofOne(Throwable t) {
		StackTraceElement[] trace;
		StackTraceElement maker;

		if (t.getClass().getClassLoader() != null)
			return Frame.RUN_THREW; /* a class of the program */
		trace = t.getStackTrace();
		maker = trace.length > 0 && "java.base".equals(trace[0].getModuleName())
			? trace[0] : null;
		if (t instanceof OutOfMemoryError)
			return ofMemory((OutOfMemoryError)t, maker);
		if (maker == null)
			return Frame.RUN_THREW;
		/*
		 * The resolver uses sockets to look names up, and hides the reason of its
		 * failure.
		 */
		if (t instanceof UnknownHostException)
			return Frame.RUN_NOT_PERMITTED;
		return t instanceof IOException ? ofCall((IOException)t, maker) : Frame.RUN_THREW;
	}

	private static int ofMemory(OutOfMemoryError t, StackTraceElement maker) {
		if (maker == null && !isOfJvm(t))
			return Frame.RUN_THREW;
		return isOfThreadStart(maker) && !Threads.areFew()
			? Frame.RUN_NO_THREADS : Frame.RUN_NO_MEMORY;
	}

	/** True if @t, created in @maker, says that a thread could not be started. */
	private static boolean isOfThreadStart(StackTraceElement maker) {
		return maker != null && maker.getClassName().equals("java.lang.Thread") &&
			maker.isNativeMethod();
	}

	/**
	 * The JVM keeps errors for a full heap ready, and runs no constructor for them. Such an
	 * error refuses a cause. One that the program created takes it.
	 */
	private static boolean isOfJvm(OutOfMemoryError t) {
		if (t.getCause() != null)
			return false;
		try {
			t.initCause(null);
			return false;
		} catch (IllegalStateException e) {
			return true;
		}
	}

	/** The outcome for an exception after a system call that failed. */
	private static int ofCall(IOException t, StackTraceElement maker) {
		String text;

		/* Some classes for files and sockets create their exceptions in Java. */
		if (!maker.isNativeMethod() && !maker.getClassName().startsWith("sun.nio.fs.") &&
				!(t instanceof SocketException))
			return Frame.RUN_THREW;
		/* The rest of the message is the name of a file. */
		text = t instanceof FileSystemException ? ((FileSystemException)t).getReason()
			: t.getMessage();
		if (text == null)
			return Frame.RUN_THREW;
		/* Newer JDKs add advice. The program has written nothing of this message. */
		if (maker.getClassName().equals("java.lang.ProcessImpl"))
			text = text.split("\n", 2)[0].trim();
		if (endsWith(text, "Resource temporarily unavailable")) /* a process could not be started */
			return Frame.RUN_NO_THREADS;
		if (endsWith(text, "No space left on device") || endsWith(text, "File too large"))
			return Frame.RUN_DISK_FULL;
		return endsWith(text, "Operation not permitted")
			? Frame.RUN_NOT_PERMITTED : Frame.RUN_THREW;
	}

	/** Some messages have the reason in parentheses, behind the name of the file. */
	private static boolean endsWith(String text, String reason) {
		return text.endsWith(reason) || text.endsWith(reason + ")");
	}
}
