/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;

/**
 * Defines hidden classes: the JVM leaves their frames out of stack traces. Java has them
 * since version 15, and this agent also runs on older ones.
 */
public final class Hidden {
	/** Null until prepare(), and with an older Java. */
	private static Method define;
	private static Object options;

	private Hidden() {
	}

	/** Look the method up while no job waits. */
	public static void prepare() {
		try {
			options = Array.newInstance(
				Class.forName("java.lang.invoke.MethodHandles$Lookup$ClassOption"), 0);
			define = MethodHandles.Lookup.class.getMethod("defineHiddenClass", byte[].class,
				boolean.class, options.getClass());
		} catch (ReflectiveOperationException e) {
			/* an older Java */
		}
	}

	/** Define @code in the package of @lookup. Returns the only constructor of the class. */
	static Constructor<?> define(MethodHandles.Lookup lookup, byte[] code)
			throws ReflectiveOperationException {
		if (define == null)
			throw new NoSuchMethodException("defineHiddenClass");
		return ((MethodHandles.Lookup)define.invoke(lookup, code, false, options)).lookupClass()
			.getDeclaredConstructors()[0];
	}
}
