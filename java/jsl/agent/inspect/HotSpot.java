/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import jsl.agent.jvm.Internals;
import jsl.agent.jvm.Pauses;

/**
 * Runs the commands of jcmd in this JVM. The public way to them is the platform's MBean server,
 * which needs megabytes of a heap that may be nearly full.
 */
final class HotSpot {
	private static final String PACKAGE = "com.sun.management.internal.";

	private HotSpot() {
	}

	/** Returns the output of @command. */
	static String run(String command) throws Throwable {
		Class<?> type;
		MethodHandles.Lookup lookup;
		Object bean;

		/* These two load the native libraries. */
		Class.forName("java.lang.management.ManagementFactory");
		Class.forName(PACKAGE + "PlatformMBeanProviderImpl");
		type = Class.forName(PACKAGE + "DiagnosticCommandImpl");
		lookup = Internals.lookupIn(type);
		bean = lookup.unreflect(type.getDeclaredMethod("getDiagnosticCommandMBean")).invoke();
		return (String)lookup.findVirtual(type, "executeDiagnosticCommand",
			MethodType.methodType(String.class, String.class)).invoke(bean, command);
	}

	/**
	 * Only the command can write to a pipe, because HotSpotDiagnosticMXBean insists on a new file.
	 * A JDK that dumps in parallel opens PATH.p0, PATH.p1 and so on, one for each thread.
	 */
	static void dumpHeap(String path) throws Throwable {
		String threads = run("help GC.heap_dump").contains("-parallel") ? "-parallel=1 " : "";
		String output;

		Pauses.beginDump();
		try {
			output = run("GC.heap_dump -overwrite " + threads + path);
		} finally {
			Pauses.endDump();
		}
		if (!output.contains("Heap dump file created"))
			throw new Obstacle(output.strip().replace('\n', ' '));
	}
}
