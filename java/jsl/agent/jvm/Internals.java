/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.jvm;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;

/**
 * Reaches private members of the JDK. The option --add-opens would slow down the start of every
 * JVM, and Unsafe warns since Java 24. So this class uses the factory for serialization libraries.
 */
public final class Internals {
	private Internals() {
	}

	/** A lookup with the access rights of @type itself. */
	public static MethodHandles.Lookup lookupIn(Class<?> type) throws ReflectiveOperationException {
		return (MethodHandles.Lookup)opened(
			MethodHandles.Lookup.class.getDeclaredConstructor(Class.class)).newInstance(type);
	}

	/** A copy of @constructor that everybody may call. */
	static Constructor<?> opened(Constructor<?> constructor) throws ReflectiveOperationException {
		Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");

		return (Constructor<?>)factory
			.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
			.invoke(factory.getMethod("getReflectionFactory").invoke(null),
				constructor.getDeclaringClass(), constructor);
	}
}
