/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import java.lang.instrument.Instrumentation;

/** A Launcher-Agent-Class. It records whether it could still transform the main class. */
public class Agent {
	public static void agentmain(String args, Instrumentation instrumentation) {
		System.setProperty("agent", "early");
		for (Class<?> type : instrumentation.getAllLoadedClasses())
			if (type.getName().equals("app.Probe"))
				System.setProperty("agent", "late");
	}
}
