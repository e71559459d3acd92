/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

import jsl.agent.error.Outcome;
import jsl.agent.protocol.Frame;

/**
 * The threads of a program. The runner learns the first exception that ends one of them
 * without a handler. If one of them fails because there are too many, the program ends at
 * once. Otherwise the threads that did start could keep the JVM alive for ever.
 */
public final class ProgramGroup extends ThreadGroup {
	private final Launch.Watcher watcher;
	private final Object lock = new Object(); /* the program can lock the group itself */
	private boolean reported;

	public ProgramGroup(ThreadGroup parent, Launch.Watcher watcher) {
		super(parent, "main");
		this.watcher = watcher;
	}

	@Override
	public void uncaughtException(Thread thread, Throwable thrown) {
		if (!(thread instanceof MainThread) && Thread.getDefaultUncaughtExceptionHandler() == null)
			reportFirst(thread, thrown);
		super.uncaughtException(thread, thrown);
		if (Outcome.of(thrown) == Frame.RUN_NO_THREADS)
			watcher.endForThreads(thrown);
	}

	private void reportFirst(Thread thread, Throwable thrown) {
		synchronized (lock) {
			if (!reported)
				watcher.threadThrew(thread, thrown);
			reported = true;
		}
	}

	/** As Java's own group. */
	@Override
	public String toString() {
		return "java.lang.ThreadGroup[name=" + getName() + ",maxpri=" + getMaxPriority() + "]";
	}
}
