/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;

/**
 * One call of a program's entry point, in a thread of its own. MainThread writes the fields,
 * and they are read after its end.
 */
public final class Launch {
	final ThreadGroup group;
	final String[] args;
	Object target;
	public boolean created; /* the constructor returned */
	public Object returned;
	public Throwable thrown; /* null: the entry point returned */
	private final Entry entry;
	private final Watcher watcher;

	/** Follows the program. A thread that fails calls it for itself. */
	public interface Watcher {
		/** The entry point is about to be called. */
		void entering(Entry entry) throws IOException;

		/** main() has thrown. Java prints the exception afterwards. */
		void mainThrew(Throwable thrown);

		/** The first of the program's other threads has ended with an exception. */
		void threadThrew(Thread thread, Throwable thrown);

		/** A thread failed with @thrown because there are too many. It never returns. */
		void endForThreads(Throwable thrown);
	}

	public Launch(Watcher watcher, Entry entry, String[] args) {
		this.watcher = watcher;
		this.entry = entry;
		this.args = args;
		group = new ProgramGroup(Thread.currentThread().getThreadGroup().getParent(), watcher);
	}

	/** Call the entry point, and wait until it has returned or thrown. */
	public void run() throws IOException {
		Thread main = thread();

		main.start();
		await(main);
	}

	/** Wait for the end of the thread @main. */
	public static void await(Thread main) {
		while (main.isAlive()) {
			try {
				main.join();
			} catch (InterruptedException e) {
				/* only the program can have done this */
			}
		}
	}

	private Thread thread() throws IOException {
		MethodHandles.Lookup lookup;

		if (!isInReach())
			return new Reflecting(this);
		try {
			lookup = MethodHandles.privateLookupIn(entry.type, MethodHandles.lookup());
			return (Thread)Hidden.define(lookup, CallerClass.thread(entry)).newInstance(this);
		} catch (ReflectiveOperationException | LinkageError | SecurityException e) {
			return new Reflecting(this); /* an older Java, or a class in a signed jar */
		}
	}

	/** True if a class in the package of the type can call the method. */
	private boolean isInReach() {
		return Modifier.isPublic(entry.method.getModifiers()) ||
			entry.method.getDeclaringClass().getPackage() == entry.type.getPackage();
	}

	/**
	 * The entry point threw @e. The exception of a main() goes on to the JVM, which prints
	 * it as usual.
	 */
	@SuppressWarnings("unchecked")
	<E extends Throwable> void threw(Throwable e) throws E {
		thrown = e;
		if (entry.kind != Entry.MAIN)
			return;
		watcher.mainThrew(e);
		throw (E)e;
	}

	/**
	 * Calls the entry point through reflection, where a direct call is not possible. Then
	 * stack traces of the program show the agent.
	 */
	private static final class Reflecting extends MainThread {
		private final Entry entry;

		Reflecting(Launch launch) {
			super(launch);
			entry = launch.entry;
		}

		@Override
		public void run() {
			try {
				created(entry.constructor == null ? null : entry.constructor.newInstance());
				returned(entry.method.getParameterCount() == 0 ? entry.method.invoke(target())
					: entry.method.invoke(target(), (Object)args()));
			} catch (InvocationTargetException e) {
				threw(e.getCause());
			} catch (ReflectiveOperationException | LinkageError e) {
				threw(e);
			}
		}
	}
}
