/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.jvm;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.util.Map;

/**
 * Adds variables to System.getenv() in a JVM that already runs. Java has no method for that.
 * The option --add-opens would slow down the start of every JVM, and Unsafe warns since Java 24.
 * So this class reaches the JDK's own map through the factory that serialization libraries use.
 * Native code and child processes keep the variables of the start.
 */
public final class Environment {
	private Environment() {
	}

	/** Call it before any code of the program runs: the map is not thread-safe. */
	@SuppressWarnings("unchecked")
	public static void add(Map<String, String> variables) throws Throwable {
		Class<?> owner = Class.forName("java.lang.ProcessEnvironment");
		Class<?> view = Class.forName(owner.getName() + "$StringEnvironment");
		MethodHandles.Lookup inside = (MethodHandles.Lookup)opened(
			MethodHandles.Lookup.class.getDeclaredConstructor(Class.class)).newInstance(owner);
		Object map = inside.unreflectGetter(owner.getDeclaredField("theEnvironment")).invoke();

		((Map<String, String>)opened(view.getDeclaredConstructor(Map.class)).newInstance(map))
			.putAll(variables);
	}

	/** A copy of @constructor that everybody may call. */
	private static Constructor<?> opened(Constructor<?> constructor)
			throws ReflectiveOperationException {
		Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");

		return (Constructor<?>)factory
			.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
			.invoke(factory.getMethod("getReflectionFactory").invoke(null),
				constructor.getDeclaringClass(), constructor);
	}
}
