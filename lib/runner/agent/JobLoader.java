/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Loads the compiled classes of the job, and those of the runner's jars. As with java -cp,
 * both have the same loader, so that a library finds the classes of the job by their
 * names. Its parent knows the JDK. Of this agent a program can find only MainThread.
 * It is also the system class loader: see SystemLoader.
 */
public final class JobLoader extends URLClassLoader {
	private final Map<String, byte[]> classes = new HashMap<>();
	private final ClassLoader agent; /* null: the agent has made this loader */

	JobLoader() {
		this(null);
	}

	/** @param agent the loader of the class path */
	public JobLoader(ClassLoader agent) {
		super(ClassPath.urls(), ClassLoader.getPlatformClassLoader());
		this.agent = agent;
	}

	/** @param field u16 length of the name, name, class file */
	void add(byte[] field) {
		int length = (field[0] & 255) << 8 | field[1] & 255;

		classes.put(new String(field, 2, length, StandardCharsets.UTF_8), field);
	}

	/** Programs may read their own class files, as with java. */
	@Override
	public InputStream getResourceAsStream(String name) {
		byte[] field = name.endsWith(".class")
			? classes.get(name.substring(0, name.length() - 6).replace('/', '.')) : null;
		int start;

		if (field == null)
			return super.getResourceAsStream(name);
		start = codeStart(field);
		return new ByteArrayInputStream(field, start, field.length - start);
	}

	private static int codeStart(byte[] field) {
		return 2 + ((field[0] & 255) << 8 | field[1] & 255);
	}

	/** Define a class that the agent has made. */
	Class<?> define(byte[] code) {
		return defineClass(null, code, 0, code.length);
	}

	@Override
	protected Class<?> findClass(String name) throws ClassNotFoundException {
		byte[] field = classes.get(name);
		int start;

		if (field == null && name.equals("jsl.agent.MainThread"))
			return MainThread.class;
		if (field == null && agent != null && name.startsWith("jsl.agent."))
			return agent.loadClass(name); /* java starts the agent through this loader */
		if (field == null)
			return super.findClass(name);
		start = codeStart(field);
		return defineClass(name, field, start, field.length - start);
	}
}
