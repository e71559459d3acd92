/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import jsl.agent.error.Refusal;
import jsl.agent.error.Traces;
import jsl.agent.protocol.Frame;

/**
 * In a run JVM: applies the attributes of a manifest that only `java -jar` reads. It uses the
 * same internal classes as Java's launcher. The runner exports the class Modules only to a JVM
 * whose archive has such an attribute; see lib/runner/jvm/command_layout.c.
 */
final class JarLauncher {
	/** The first Java that reads Enable-Native-Access. */
	private static final int NATIVE_ACCESS_FEATURE = 22;
	private static final String MODULES = "jdk.internal.module.Modules";
	private static final String OPEN = "addOpensToAllUnnamed";
	private static final String EXPORT = "addExportsToAllUnnamed";

	private String opens = "";
	private String exports = "";
	private String agentClass = "";
	private boolean nativeAccess;

	/** Take a field of the job's frame. Those of other subjects are ignored. */
	void field(int tag, String text) {
		switch (tag) {
		case Frame.OPENS:
			opens = text;
			break;
		case Frame.EXPORTS:
			exports = text;
			break;
		case Frame.NATIVE_ACCESS:
			nativeAccess = text.equals("ALL-UNNAMED");
			break;
		case Frame.LAUNCHER_AGENT:
			agentClass = text;
			break;
		default:
			break;
		}
	}

	void grantAccess() throws ReflectiveOperationException {
		grant(OPEN, opens);
		grant(EXPORT, exports);
		if (nativeAccess && Runtime.version().feature() >= NATIVE_ACCESS_FEATURE)
			Class.forName(MODULES).getMethod("addEnableNativeAccessToAllUnnamed").invoke(null);
	}

	/** Apply a list of MODULE/PACKAGE as Java's launcher does: skip what does not exist. */
	private static void grant(String how, String list) throws ReflectiveOperationException {
		Method method;

		if (list.isEmpty())
			return;
		method = Class.forName(MODULES).getMethod(how, Module.class, String.class);
		for (String pair : list.split(" ")) {
			String[] names = pair.split("/");
			Module module =
				names.length == 2 ? ModuleLayer.boot().findModule(names[0]).orElse(null) : null;

			if (module != null && module.getPackages().contains(names[1]))
				method.invoke(null, module, names[1]);
		}
	}

	/** Run the Launcher-Agent-Class of @jar, if it has one. Java prints the agent's exception. */
	void startAgent(File jar) throws IOException, Refusal {
		if (agentClass.isEmpty() || ModuleLayer.boot().findModule("java.instrument").isEmpty())
			return;
		try {
			grant(EXPORT, "java.instrument/sun.instrument");
			Class.forName("sun.instrument.InstrumentationImpl")
				.getMethod("loadAgent", String.class).invoke(null, jar.getCanonicalPath());
		} catch (ReflectiveOperationException e) {
			throw new Refusal("The manifest's Launcher-Agent-Class " + Refusal.quote(agentClass) +
				" did not start: " + Traces.headline(e.getCause() != null ? e.getCause() : e));
		}
	}
}
