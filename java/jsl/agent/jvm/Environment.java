/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.jvm;

import java.util.Map;
import java.util.TimeZone;

/**
 * Adds variables to System.getenv() in a JVM that already runs. Java has no method for that,
 * so this class changes the JDK's own map. Native code and child processes keep the variables of
 * the start.
 */
public final class Environment {
	private Environment() {
	}

	/** Call it before any code of the program runs: the map is not thread-safe. */
	public static void add(Map<String, String> variables) throws Throwable {
		String zone = variables.get("TZ");

		if (zone != null && !zone.equals(System.getenv("TZ")))
			setTimeZone(zone);
		put(variables);
	}

	/** Java reads TZ in native code, which sees only the variables of the start. */
	private static void setTimeZone(String zone) {
		System.setProperty("user.timezone", zone.startsWith(":") ? zone.substring(1) : zone);
		TimeZone.setDefault(null);
	}

	@SuppressWarnings("unchecked")
	private static void put(Map<String, String> variables) throws Throwable {
		Class<?> owner = Class.forName("java.lang.ProcessEnvironment");
		Class<?> view = Class.forName(owner.getName() + "$StringEnvironment");
		Object map = Internals.lookupIn(owner)
			.unreflectGetter(owner.getDeclaredField("theEnvironment")).invoke();

		((Map<String, String>)Internals.opened(view.getDeclaredConstructor(Map.class))
			.newInstance(map)).putAll(variables);
	}
}
