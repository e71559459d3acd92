/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import jsl.agent.error.Refusal;
import jsl.agent.files.Archive;
import jsl.agent.jvm.Internals;

/**
 * Starts the agents of -javaagent, before any class of the application is loaded. The JVM would
 * start them before the job has arrived: without the function's files, such as their own
 * configuration, and outside its log and its time limit.
 *
 * A running JVM hands out an Instrumentation only to the Launcher-Agent-Class of a jar. So this
 * class names itself in a temporary jar, which asks for the capabilities of the user's agent.
 */
public final class JavaAgents {
	private static final String[] CAPABILITIES =
		{"Can-Redefine-Classes", "Can-Retransform-Classes", "Can-Set-Native-Method-Prefix"};

	private static Instrumentation received;

	private JavaAgents() {
	}

	/** The JVM calls this for the temporary jar. */
	public static void agentmain(String arguments, Instrumentation instrumentation) {
		received = instrumentation;
	}

	/** Start the agent PATH or PATH=ARGS. Throws a Refusal, or the agent's own exception. */
	static void start(String option, Archive archive) throws Throwable {
		String[] parts = option.split("=", 2);
		File file = find(parts[0], archive);
		Attributes manifest = manifestOf(file, parts[0]);
		Instrumentation instrumentation = instrumentationFor(manifest);

		extendClassPaths(instrumentation, file, manifest.getValue("Boot-Class-Path"));
		try {
			premain(ClassLoader.getSystemClassLoader()
				.loadClass(manifest.getValue("Premain-Class").trim()),
				parts.length > 1 ? parts[1] : null, instrumentation);
		} catch (InvocationTargetException e) {
			throw e.getCause();
		}
	}

	/** Look among the function's files, then in its archive, and then among its jars. */
	private static File find(String path, Archive archive) throws IOException, Refusal {
		File own = new File(path);
		List<File> places = new ArrayList<>(List.of(own));

		if (archive.task != null)
			places.add(new File(archive.task, path));
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator))
			if (new File(entry).getName().equals(own.getName()))
				places.add(new File(entry));
		for (File place : places)
			if (place.isFile())
				return place.getAbsoluteFile();
		throw refusal(path, "is not a file of the function. Add it with --file");
	}

	private static Attributes manifestOf(File file, String path) throws Refusal {
		try (JarFile jar = new JarFile(file)) {
			Manifest manifest = jar.getManifest();

			if (manifest == null || manifest.getMainAttributes().getValue("Premain-Class") == null)
				throw refusal(path, "has no Premain-Class in its manifest");
			return manifest.getMainAttributes();
		} catch (IOException e) {
			throw refusal(path, "is not a jar: " + e.getMessage());
		}
	}

	private static Refusal refusal(String path, String reason) {
		return new Refusal("The -javaagent " + Refusal.quote(path) + " " + reason);
	}

	private static Instrumentation instrumentationFor(Attributes agent) throws Throwable {
		Class<?> loader = Class.forName("sun.instrument.InstrumentationImpl");
		/* createTempFile() would initialize the security providers before the agent. */
		File jar = new File("/tmp/jsl-agent-" + System.nanoTime() + ".jar");
		Manifest manifest = new Manifest();
		Attributes own = manifest.getMainAttributes();

		own.putValue("Manifest-Version", "1.0");
		own.putValue("Launcher-Agent-Class", JavaAgents.class.getName());
		for (String name : CAPABILITIES)
			if (agent.getValue(name) != null)
				own.putValue(name, agent.getValue(name));
		Files.createFile(jar.toPath());
		try {
			new JarOutputStream(new FileOutputStream(jar), manifest).close();
			Internals.lookupIn(loader).unreflect(loader.getMethod("loadAgent", String.class))
				.invoke(jar.getPath());
			return received;
		} finally {
			Files.delete(jar.toPath());
		}
	}

	/** As in Java, the entries of @bootPath are relative to the agent, and may be missing. */
	private static void extendClassPaths(Instrumentation instrumentation, File agent,
			String bootPath) throws IOException {
		for (String entry : bootPath != null ? bootPath.trim().split(" +") : new String[0]) {
			File file = new File(agent.toURI().resolve(URI.create(entry)));

			if (!file.isFile())
				continue;
			try (JarFile jar = new JarFile(file)) {
				instrumentation.appendToBootstrapClassLoaderSearch(jar);
			}
		}
		try (JarFile jar = new JarFile(agent)) {
			instrumentation.appendToSystemClassLoaderSearch(jar);
		}
	}

	private static void premain(Class<?> type, String arguments, Instrumentation instrumentation)
			throws ReflectiveOperationException {
		Object[] values = {arguments, instrumentation};
		Method method;

		try {
			method = type.getMethod("premain", String.class, Instrumentation.class);
		} catch (NoSuchMethodException e) {
			method = type.getMethod("premain", String.class);
			values = new Object[] {arguments};
		}
		method.setAccessible(true);
		method.invoke(null, values);
	}
}
