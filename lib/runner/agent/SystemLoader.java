/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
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
			set(loader);
		} catch (ReflectiveOperationException | LinkageError e) {
			/* a JDK without the module jdk.unsupported: the program runs all the same */
		}
		Thread.currentThread().setContextClassLoader(loader);
		return loader;
	}

	/**
	 * Reflection hides the field, so this asks the JVM for it. A method handle that sets the
	 * field would be simpler, but the JVM generates a class for that: a tenth of its start.
	 */
	private static void set(ClassLoader loader) throws Throwable {
		Unsafe unsafe = unsafe();
		MethodHandle declared = trustedLookup(unsafe).findVirtual(Class.class,
			"getDeclaredFields0", MethodType.methodType(Field[].class, boolean.class));

		for (Field field : (Field[])declared.invokeExact(ClassLoader.class, false))
			if (field.getName().equals("scl"))
				unsafe.putObjectVolatile(unsafe.staticFieldBase(field),
					unsafe.staticFieldOffset(field), loader);
	}

	private static Unsafe unsafe() throws ReflectiveOperationException {
		Field instance = Unsafe.class.getDeclaredField("theUnsafe");

		instance.setAccessible(true);
		return (Unsafe)instance.get(null);
	}

	private static MethodHandles.Lookup trustedLookup(Unsafe unsafe) throws NoSuchFieldException {
		Field field = MethodHandles.Lookup.class.getDeclaredField("IMPL_LOOKUP");

		MethodHandles.lookup(); /* initializes the field */
		return (MethodHandles.Lookup)unsafe.getObject(unsafe.staticFieldBase(field),
			unsafe.staticFieldOffset(field));
	}
}
