/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import sun.misc.Unsafe;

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
			trustedLookup().findStaticSetter(ClassLoader.class, "scl", ClassLoader.class)
				.invokeExact((ClassLoader)loader);
		} catch (ReflectiveOperationException | LinkageError e) {
			/* a JDK without the module jdk.unsupported: the program runs all the same */
		}
		Thread.currentThread().setContextClassLoader(loader);
		return loader;
	}

	/** Calls through reflection or method handles would add milliseconds to each start. */
	private static MethodHandles.Lookup trustedLookup() throws ReflectiveOperationException {
		Field instance = Unsafe.class.getDeclaredField("theUnsafe");
		Field field = MethodHandles.Lookup.class.getDeclaredField("IMPL_LOOKUP");
		Unsafe unsafe;

		MethodHandles.lookup(); /* initializes the field */
		instance.setAccessible(true);
		unsafe = (Unsafe)instance.get(null);
		return (MethodHandles.Lookup)unsafe.getObject(unsafe.staticFieldBase(field),
			unsafe.staticFieldOffset(field));
	}
}
