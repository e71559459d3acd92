/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.io.Writer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.ToolProvider;

/**
 * Creates the tasks of javac. A task can reuse the JDK's classes that the previous one
 * has read; that is two thirds of the work on a small source. The JDK has this pool for
 * its own shell. The pool removes the classes of the previous source, but keeps the names
 * of their packages. How it behaves after errors is not tested, so the caller decides
 * which tasks may be reused.
 */
final class Tasks {
	/** The first JDK with which this reuse was examined. */
	private static final int FEATURE_MIN = 17;
	/** javac's table of names only grows, so start anew after sources of so many characters. */
	private static final int READ_MAX = 1 << 20;
	/** A source of more characters leaves too much else behind. */
	private static final int SOURCE_MAX = 64 << 10;

	private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
	private final Class<?> poolType;
	private final Class<?> workerType;
	private Method getTask; /* null: no reuse */
	private Object pool; /* null: the next task starts without a previous one */
	private int read; /* characters, by the tasks of the pool */

	/** One compilation. */
	interface Work {
		int with(JavacTask task) throws IOException;
	}

	Tasks() throws IOException {
		Class<?> found = null;
		Class<?> worker = null;
		Method method = null;

		if (javac == null)
			throw new IOException("this Java has no compiler");
		try {
			if (Runtime.version().feature() >= FEATURE_MIN) {
				found = Class.forName("com.sun.tools.javac.api.JavacTaskPool");
				worker = Class.forName(found.getName() + "$Worker");
				method = found.getMethod("getTask", Writer.class, JavaFileManager.class,
					javax.tools.DiagnosticListener.class, Iterable.class, Iterable.class,
					Iterable.class, worker);
			}
		} catch (ReflectiveOperationException | LinkageError e) {
			/* another JDK: the same result, but slower */
		}
		poolType = found;
		workerType = worker;
		getTask = method;
	}

	JavaCompiler javac() {
		return javac;
	}

	/**
	 * True if the next task would start without a previous one, although reuse works.
	 */
	boolean isCold() {
		return getTask != null && pool == null;
	}

	int run(MemoryFiles files, Diagnostics diagnostics, List<String> options,
			List<SourceFile> sources, Work work) throws IOException {
		try {
			if (getTask != null)
				return pooled(files, diagnostics, options, sources, work);
		} catch (InvocationTargetException e) {
			throw cause(e.getCause());
		} catch (ReflectiveOperationException e) {
			getTask = null; /* this JDK does not allow it */
		}
		return work.with((JavacTask)javac.getTask(Writer.nullWriter(), files, diagnostics,
			options, null, sources));
	}

	private int pooled(MemoryFiles files, Diagnostics diagnostics, List<String> options,
			List<SourceFile> sources, Work work) throws ReflectiveOperationException {
		Object worker = Proxy.newProxyInstance(workerType.getClassLoader(),
			new Class<?>[] {workerType}, (self, method, args) -> work.with((JavacTask)args[0]));

		if (pool == null) {
			pool = poolType.getConstructor(int.class).newInstance(1);
			read = 0;
		}
		return (Integer)getTask.invoke(pool, Writer.nullWriter(), files, diagnostics, options,
			null, sources, worker);
	}

	private static IOException cause(Throwable thrown) {
		Throwable t = thrown instanceof UndeclaredThrowableException
			? thrown.getCause() : thrown;

		if (t instanceof Error)
			throw (Error)t;
		if (t instanceof RuntimeException)
			throw (RuntimeException)t;
		return t instanceof IOException ? (IOException)t : new IOException(t);
	}

	/** The next task may reuse the last one, whose sources had @length characters. */
	void keep(int length) {
		read += length;
		if (length > SOURCE_MAX || read > READ_MAX)
			drop();
	}

	/** The next task starts without a previous one. */
	void drop() {
		pool = null;
	}
}
