/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import java.io.File;
import java.util.function.Supplier;
import java.util.jar.JarEntry;
import java.util.jar.JarInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Starts a program from a nested jar that is not compressed, as Spring Boot does. */
public class Launcher extends ClassLoader {
	public static void main(String[] args) throws Exception {
		File self = new File(Launcher.class.getProtectionDomain().getCodeSource().getLocation()
			.toURI());

		try (ZipFile zip = new ZipFile(self)) {
			ZipEntry nested = zip.getEntry("BOOT-INF/lib/library.jar");
			JarInputStream in = new JarInputStream(zip.getInputStream(nested));
			JarEntry first = in.getNextJarEntry();
			byte[] code = in.readAllBytes();
			Class<?> type = new Launcher().defineClass(null, code, 0, code.length);

			System.out.println(first != null && nested.getMethod() == ZipEntry.STORED
				? ((Supplier<?>)type.getConstructor().newInstance()).get() : "compressed");
		}
	}
}
