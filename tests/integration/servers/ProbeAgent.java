/* SPDX-License-Identifier: BSD-2-Clause */
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;

/** A Java agent for applications.py, which records what it has seen in system properties. */
public final class ProbeAgent implements ClassFileTransformer {
	public static void premain(String file, Instrumentation instrumentation) throws IOException {
		System.setProperty("premain", Files.readString(Path.of(file)) + " " +
			System.getenv("STAGE") + " " + instrumentation.isRedefineClassesSupported());
		instrumentation.addTransformer(new ProbeAgent(), true);
	}

	@Override
	public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain,
			byte[] bytes) {
		if ("Probe".equals(name))
			System.setProperty("transformed", name);
		return null;
	}
}
