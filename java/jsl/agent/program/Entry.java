/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;

/**
 * The entry point of a program, found in its compiled classes. The numbers of the kinds are
 * those of enum jsl_entry.
 */
public final class Entry {
	public static final int NONE = 0;
	public static final int MAIN = 1;
	public static final int RUN_STRING = 2;
	public static final int RUN_VOID = 3;

	public final int kind;
	public final Class<?> type;
	public final Method method;
	final Constructor<?> constructor; /* null for a static method */

	private Entry(int kind, Class<?> type, Method method, Constructor<?> constructor) {
		this.kind = kind;
		this.type = type;
		this.method = method;
		this.constructor = constructor;
		/* The type of a main() need not be public. */
		method.setAccessible(true);
		if (constructor != null)
			constructor.setAccessible(true);
	}

	/** The usual main() of @type, or null. */
	public static Entry main(Class<?> type) {
		Method main = publicMethod(type, "main", String[].class);

		return main != null && Modifier.isStatic(main.getModifiers()) &&
			main.getReturnType() == void.class ? new Entry(MAIN, type, main, null) : null;
	}

	/** A main() of @type that only Java 25 starts, or null. */
	public static Entry relaxedMain(Class<?> type) {
		Method main = MainMethods.find(type);
		Constructor<?> constructor;

		if (main == null)
			return null;
		if (Modifier.isStatic(main.getModifiers()))
			return new Entry(MAIN, type, main, null);
		constructor = MainMethods.constructor(type);
		return constructor == null ? null : new Entry(MAIN, type, main, constructor);
	}

	/** A usable run() of @type, or null. */
	public static Entry run(Class<?> type) {
		Method run = publicMethod(type, "run");
		Constructor<?> constructor;

		if (run == null || kindOf(run) == NONE)
			return null;
		if (Modifier.isStatic(run.getModifiers()))
			return new Entry(kindOf(run), type, run, null);
		constructor = publicConstructor(type);
		return constructor == null ? null : new Entry(kindOf(run), type, run, constructor);
	}

	private static int kindOf(Method run) {
		if (run.getReturnType() == String.class)
			return RUN_STRING;
		return run.getReturnType() == void.class ? RUN_VOID : NONE;
	}

	private static Method publicMethod(Class<?> type, String name, Class<?>... parameters) {
		try {
			return type.getMethod(name, parameters);
		} catch (NoSuchMethodException e) {
			return null;
		}
	}

	private static Constructor<?> publicConstructor(Class<?> type) {
		if (Modifier.isAbstract(type.getModifiers()) ||
				!Modifier.isPublic(type.getModifiers()))
			return null;
		try {
			return type.getConstructor();
		} catch (NoSuchMethodException e) {
			return null;
		}
	}

	/** If run() of @type has a wrong return type, return the name of that type. */
	public static String badReturnType(Class<?> type) {
		Method run = publicMethod(type, "run");

		return run == null || kindOf(run) != NONE ? null : run.getReturnType().getTypeName();
	}

	/** Explain why @type, which has no main(), has no usable entry point. */
	public static ReflectiveOperationException whyNot(Class<?> type) {
		Method run = publicMethod(type, "run");
		String name = type.getName();

		if (run == null) {
			try {
				type.getDeclaredMethod("run");
				return new IllegalAccessException(name + ".run() is not public");
			} catch (NoSuchMethodException e) {
				return new NoSuchMethodException(name + " has no " + MainMethods.USUAL);
			}
		}
		if (Modifier.isAbstract(type.getModifiers()))
			return new InstantiationException(name + " is abstract");
		if (!Modifier.isPublic(type.getModifiers()))
			return new IllegalAccessException(name + " is not public");
		return new NoSuchMethodException("public " + name + ".<init>()");
	}
}
