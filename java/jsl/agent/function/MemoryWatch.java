/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import jsl.agent.jvm.Internals;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Notices that the heap or the metaspace is exhausted, even if the function catches the error (W6).
 * The JVM clears all soft references before it throws an OutOfMemoryError, so one such reference
 * serves as an alarm that costs a call nothing.
 */
final class MemoryWatch implements Runnable {
	/** A single small class may fit into a gap that is useless for the function's classes. */
	private static final int PROBE_CLASSES = 32;

	private final FrameWriter out;
	private final ReferenceQueue<Object> cleared = new ReferenceQueue<>();
	/** Setting the alarm loads many classes, so it waits for the first garbage collection. */
	private final Reference<Object> firstCollection = new WeakReference<>(new Object(), cleared);
	/** An ordinary soft reference covers the time until then. */
	private final Reference<Object> earlyAlarm = new SoftReference<>(new Object());

	MemoryWatch(FrameWriter out) {
		this.out = out;
	}

	/** Returns after the report, or without it if the JDK does not permit the alarm. */
	@Override
	public void run() {
		try {
			awaitExhaustion();
			report();
		} catch (OutOfMemoryError e) {
			report();
		} catch (ReflectiveOperationException | RuntimeException | LinkageError | InternalError e) {
			/* Setting the alarm defines classes too, and reflection wraps their errors. */
			if (e.getCause() instanceof OutOfMemoryError)
				report();
		}
	}

	private void awaitExhaustion() throws ReflectiveOperationException {
		Reference<Object> alarm;

		await(firstCollection);
		alarm = newAlarm();
		if (earlyAlarm.get() != null)
			await(alarm);
		while (hasRecovered())
			await(newAlarm());
	}

	/** The JVM also clears soft references by age, so this one is dated to the far future. */
	private Reference<Object> newAlarm() throws ReflectiveOperationException {
		SoftReference<Object> alarm = new SoftReference<>(new Object(), cleared);

		Internals.lookupIn(SoftReference.class)
			.findVarHandle(SoftReference.class, "timestamp", long.class)
			.set(alarm, Long.MAX_VALUE / 2);
		return alarm;
	}

	private void await(Reference<Object> reference) {
		for (;;) {
			try {
				if (cleared.remove() == reference)
					return;
			} catch (InterruptedException e) {
				/* only the function can have done this */
			}
		}
	}

	/**
	 * A cache of soft references or one oversized array also sets off the alarm, but leaves the
	 * memory usable. Defining classes throws an OutOfMemoryError if the metaspace is still full.
	 */
	@SuppressWarnings("deprecation") /* the classes need no instance */
	private static boolean hasRecovered() {
		Runtime runtime = Runtime.getRuntime();
		Class<?>[] probes = new Class<?>[PROBE_CLASSES];

		if (runtime.totalMemory() - runtime.freeMemory() > runtime.maxMemory() / 2)
			return false;
		for (int i = 0; i < probes.length; i++)
			probes[i] = Proxy.getProxyClass(new URLClassLoader(new URL[0]), Runnable.class);
		Reference.reachabilityFence(probes);
		return true;
	}

	private void report() {
		synchronized (out) {
			out.begin(Frame.EXHAUSTED);
			out.end();
			out.flush();
		}
	}
}
