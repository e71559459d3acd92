/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;

/**
 * Makes the loader of the job the system class loader, as that of a program usually is. The
 * threads of a ForkJoinPool have no other one.
 *
 * -Djava.system.class.loader does the same. But then the JVM takes neither its modules nor
 * this agent from the class archive, and starts a sixth slower. So the runner passes that
 * option only to versions of Java that warn about sun.misc.Unsafe, or that it does not know.
 */
final class SystemLoader {
	private SystemLoader() {
	}

	/** Returns the loader for the job of this JVM. */
	static JobLoader install() throws Throwable {
		ClassLoader system = ClassLoader.getSystemClassLoader();
		JobLoader loader;

		if (system instanceof JobLoader)
			return (JobLoader)system;
		loader = new JobLoader();
		try {
			trustedLookup().findStaticVarHandle(ClassLoader.class, "scl", ClassLoader.class)
				.setVolatile((ClassLoader)loader);
		} catch (ReflectiveOperationException e) {
			/* a JDK without the module jdk.unsupported: the program runs all the same */
		}
		Thread.currentThread().setContextClassLoader(loader);
		return loader;
	}

	/** By method handles, because reflection would take 10 ms to read annotations. */
	private static MethodHandles.Lookup trustedLookup() throws Throwable {
		MethodHandles.Lookup own = MethodHandles.lookup();
		Class<?> type = Class.forName("sun.misc.Unsafe");
		Field instance = type.getDeclaredField("theUnsafe");
		Field field = own.getClass().getDeclaredField("IMPL_LOOKUP");
		Object unsafe;
		Object base;
		long offset;

		instance.setAccessible(true);
		unsafe = instance.get(null);
		base = own.bind(unsafe, "staticFieldBase", methodType(Object.class, Field.class))
			.invokeExact(field);
		offset = (long)own.bind(unsafe, "staticFieldOffset", methodType(long.class, Field.class))
			.invokeExact(field);
		return MethodHandles.Lookup.class.cast(
			own.bind(unsafe, "getObject", methodType(Object.class, Object.class, long.class))
				.invokeExact(base, offset));
	}
}
