/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.jvm;

import java.util.Map;

/**
 * Adds variables to System.getenv() in a JVM that already runs. Java has no method for that,
 * so this class changes the JDK's own map. Native code and child processes keep the variables of
 * the start.
 */
public final class Environment {
	private Environment() {
	}

	/** Call it before any code of the program runs: the map is not thread-safe. */
	@SuppressWarnings("unchecked")
	public static void add(Map<String, String> variables) throws Throwable {
		Class<?> owner = Class.forName("java.lang.ProcessEnvironment");
		Class<?> view = Class.forName(owner.getName() + "$StringEnvironment");
		Object map = Internals.lookupIn(owner)
			.unreflectGetter(owner.getDeclaredField("theEnvironment")).invoke();

		((Map<String, String>)Internals.opened(view.getDeclaredConstructor(Map.class))
			.newInstance(map)).putAll(variables);
	}
}
