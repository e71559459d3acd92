/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jsl.agent.error.Refusal;
import jsl.agent.error.Traces;
import jsl.agent.protocol.Frame;

/**
 * In a run JVM: the opened archive and jars of the job. They are on the class path from the
 * start of the JVM. This class applies the manifest, as `java -jar` does.
 */
public final class Archive {
	/** The major version of class files minus the version of Java. */
	private static final int CLASS_VERSION_BASE = 44;
	private static String taskRoot; /* null: there is no archive */

	public File task; /* the task root; null: there is no archive */
	File jars; /* has the links of the class path; null: there are no jars either */
	long reserve; /* for the unpacker: bytes of the disk that must stay free */
	public String mainClass = ""; /* of the manifest */
	private String opens = "";
	private String exports = "";
	private String jdks = ""; /* the end of a sentence about a newer Java */

	/** The directory with the files of the archive, or else the working directory. */
	public static String taskRoot() {
		return taskRoot != null ? taskRoot : System.getProperty("user.dir");
	}

	/** True for the name of a class file that any Java would load from the class path. */
	public static boolean isClass(String name) {
		return name.endsWith(".class") && !name.startsWith("META-INF/") &&
			!name.endsWith("-info.class");
	}

	static int javaOf(int classVersion) {
		return Math.max(classVersion - CLASS_VERSION_BASE, 0);
	}

	/** Take a field of the job's frame. Those of other subjects are ignored. */
	public void field(int tag, byte[] value) {
		String text = new String(value, StandardCharsets.UTF_8);

		switch (tag) {
		case Frame.TASK:
			taskRoot = text;
			task = new File(text);
			break;
		case Frame.JARS:
			jars = new File(text);
			break;
		case Frame.RESERVE:
			reserve = ByteBuffer.wrap(value).getLong();
			break;
		case Frame.MAIN_CLASS:
			mainClass = text;
			break;
		case Frame.OPENS:
			opens = text;
			break;
		case Frame.EXPORTS:
			exports = text;
			break;
		case Frame.JDKS:
			jdks = text;
			break;
		default:
			break;
		}
	}

	/** The link to an entry of the class path. */
	public File link(int index) {
		return new File(jars, index + ".jar");
	}

	/** Prepare the JVM, before any code of the program runs. */
	public void enter() throws IOException, ReflectiveOperationException {
		if (jars == null)
			return;
		showRealPaths();
		grant("addOpensToAllUnnamed", opens);
		grant("addExportsToAllUnnamed", exports);
	}

	/** Libraries that scan java.class.path find the same files as the class loader. */
	private void showRealPaths() throws IOException {
		String[] entries = System.getProperty("java.class.path").split(File.pathSeparator);
		StringJoiner real = new StringJoiner(File.pathSeparator);

		/* The first entry has the classes of sources. */
		for (int i = task != null ? 1 : 0; i < entries.length; i++) {
			File file = new File(entries[i]);

			real.add(jars.equals(file.getParentFile()) ? file.getCanonicalPath() : entries[i]);
		}
		System.setProperty("java.class.path", real.toString());
	}

	/**
	 * Apply a list of MODULE/PACKAGE as Java's launcher does: skip what does not exist. Only a
	 * JVM for such an archive can reach the class Modules; see command_layout.c.
	 */
	private static void grant(String how, String list) throws ReflectiveOperationException {
		Method method;

		if (list.isEmpty())
			return;
		method = Class.forName("jdk.internal.module.Modules")
			.getMethod(how, Module.class, String.class);
		for (String pair : list.split(" ")) {
			String[] names = pair.split("/");
			Module module =
				names.length == 2 ? ModuleLayer.boot().findModule(names[0]).orElse(null) : null;

			if (module != null && module.getPackages().contains(names[1]))
				method.invoke(null, module, names[1]);
		}
	}

	/** The class to start. @param wanted the class that the job names, or null */
	public String mainClass(String wanted) throws Refusal {
		if (wanted == null && mainClass.isEmpty())
			throw new Refusal("The archive has no Main-Class in its manifest. Name a class in " +
				"the field \"main\" or \"handler\"");
		return wanted != null ? wanted : mainClass;
	}

	/**
	 * Loading a class, or another one that it needs, threw @thrown.
	 *
	 * @param type the name of the class; null: a search has not found one yet
	 */
	public Refusal unloadable(String type, Throwable thrown) {
		Matcher version = Pattern.compile("^(\\S+) .*class file version (\\d{1,5})\\.0\\)")
			.matcher(String.valueOf(thrown.getMessage()));

		if (thrown instanceof UnsupportedClassVersionError && version.find())
			return new Refusal("The class " + Refusal.quote(version.group(1).replace('/', '.')) +
				" needs Java " + javaOf(Integer.parseInt(version.group(2))) + jdks);
		return new Refusal((type != null ? "The class " + Refusal.quote(type) : "A class") +
			" cannot be loaded: " + Traces.headline(thrown));
	}
}
