/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;

/** In a run JVM: checks the class of a handler, and creates its only object. */
final class HandlerClass {
	private HandlerClass() {
	}

	/** Throws NoHandler, or the exception of the class's own code. */
	static Handler start(String name) throws Throwable {
		Class<?> type = load(name);
		HandlerKind kind = kindOf(type);
		Constructor<?> constructor;

		if (kind == null)
			throw NoHandler.noInterface(name);
		constructor = constructorOf(type);
		constructor.setAccessible(true);
		try {
			/* newInstance() would add frames to the trace of a static initializer. */
			Class.forName(type.getName(), true, type.getClassLoader());
			return kind.adapt(constructor.newInstance());
		} catch (InvocationTargetException | ExceptionInInitializerError e) {
			throw e.getCause() != null ? e.getCause() : e;
		}
	}

	/** A member class may be named as in a source. The JDK and the agent do not count. */
	private static Class<?> load(String name) throws NoHandler {
		ClassLoader loader = ClassLoader.getSystemClassLoader();
		StringBuilder binary = new StringBuilder(name);

		while (!name.startsWith("jsl.agent.")) {
			int dot = binary.lastIndexOf(".");

			try {
				Class<?> type = Class.forName(binary.toString(), false, loader);

				if (type.getClassLoader() == loader)
					return type;
			} catch (ClassNotFoundException e) {
				/* perhaps a member class */
			}
			if (dot < 0)
				break;
			binary.setCharAt(dot, '$');
		}
		throw NoHandler.missing(name, "");
	}

	private static HandlerKind kindOf(Class<?> type) {
		HandlerKind kind = HandlerKind.named(type.getName());

		for (Class<?> implemented : type.getInterfaces())
			if (kind == null)
				kind = kindOf(implemented);
		return kind != null || type.getSuperclass() == null ? kind : kindOf(type.getSuperclass());
	}

	private static Constructor<?> constructorOf(Class<?> type) throws NoHandler {
		if (Modifier.isAbstract(type.getModifiers()))
			throw NoHandler.isAbstract(type.getName());
		if (type.isMemberClass() && !Modifier.isStatic(type.getModifiers()))
			throw NoHandler.isInner(type.getName());
		try {
			return type.getDeclaredConstructor();
		} catch (NoSuchMethodException e) {
			throw NoHandler.noConstructor(type.getName());
		}
	}
}
