/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;

/**
 * Main methods other than the usual one: those that Java 25 starts (JLS 12.1.4), and those
 * that nothing starts. Most programs do without this class, so their JVM does not load it.
 */
public final class MainMethods {
	public static final String USUAL = "public static void main(String[])";

	private MainMethods() {
	}

	/**
	 * The main() that Java 25 starts, or null: one with String[] comes before one without
	 * parameters. It may be an instance method, inherited, and anything but private.
	 */
	static Method find(Class<?> type) {
		Method main = startable(method(type, String[].class));

		return main != null ? main : startable(method(type));
	}

	private static Method startable(Method main) {
		return main != null && main.getReturnType() == void.class &&
			!Modifier.isPrivate(main.getModifiers()) ? main : null;
	}

	private static Method method(Class<?> type, Class<?>... parameters) {
		try {
			return type.getMethod("main", parameters);
		} catch (NoSuchMethodException e) {
			/* perhaps one that is not public */
		}
		for (Class<?> t = type; t != null; t = t.getSuperclass()) {
			try {
				return t.getDeclaredMethod("main", parameters);
			} catch (NoSuchMethodException e) {
				/* perhaps an inherited one */
			}
		}
		return null;
	}

	/** The constructor for an instance main() of @type, or null. */
	static Constructor<?> constructor(Class<?> type) {
		Constructor<?> constructor;

		if (Modifier.isAbstract(type.getModifiers()))
			return null;
		try {
			constructor = type.getDeclaredConstructor();
		} catch (NoSuchMethodException e) {
			return null;
		}
		return Modifier.isPrivate(constructor.getModifiers()) ? null : constructor;
	}

	/**
	 * If @type has a method that was probably meant as its main(), explain why it is not
	 * started. Otherwise return null.
	 *
	 * @param relaxed as for Entry.of()
	 */
	public static ReflectiveOperationException nearMiss(Class<?> type, boolean relaxed) {
		Method main = relaxed ? find(type) : null;
		String name = type.getName();

		if (main != null)
			return new InstantiationException(name + " has an instance main(), but " +
				(Modifier.isAbstract(type.getModifiers()) ? "is abstract"
					: "no constructor without parameters that is not private"));
		for (Method m : type.getDeclaredMethods())
			if (m.getName().equalsIgnoreCase("main") && !m.isSynthetic())
				return new NoSuchMethodException(name + " has no " + USUAL +
					"; it has " + describe(m));
		return null;
	}

	/** @m as in a source file, with simple names of types. */
	private static String describe(Method m) {
		String modifiers = Modifier.toString(m.getModifiers() & Modifier.methodModifiers());
		StringBuilder text = new StringBuilder(modifiers);
		String comma = "";

		if (text.length() > 0)
			text.append(' ');
		text.append(m.getReturnType().getSimpleName()).append(' ').append(m.getName());
		text.append('(');
		for (Class<?> parameter : m.getParameterTypes()) {
			text.append(comma).append(parameter.getSimpleName());
			comma = ", ";
		}
		return text.append(')').toString();
	}
}
