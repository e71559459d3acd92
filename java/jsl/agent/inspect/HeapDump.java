/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import jsl.agent.jvm.Pauses;

/** Dumps the heap. In a sandbox, jsl-box gives the JVM pipes instead of the files it creates. */
final class HeapDump {
	private HeapDump() {
	}

	static void write(Request request, OutputStream to) throws IOException {
		File file = new File(request.pipe() + ".hprof");

		Pauses.beginDump();
		try {
			ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
				.dumpHeap(file.getPath(), true);
		} finally {
			Pauses.endDump();
		}
		if (file.exists()) /* there is no sandbox; jsl-box removes the file */
			Files.copy(file.toPath(), to);
	}
}
