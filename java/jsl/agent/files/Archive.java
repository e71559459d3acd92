/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jsl.agent.error.MissingLibraries;
import jsl.agent.error.Refusal;
import jsl.agent.error.Traces;
import jsl.agent.protocol.Frame;

/**
 * In a run JVM: the opened archive and jars of the job. They are on the class path from the
 * start of the JVM.
 */
public final class Archive {
	/** The major version of class files minus the version of Java. */
	private static final int CLASS_VERSION_BASE = 44;
	private static String taskRoot; /* null: there is no archive */

	public File task; /* the task root; null: there is no archive */
	public boolean isDirectory; /* the task root is the writable working directory */
	File jars; /* has the links of the class path; null: there are no jars either */
	long reserve; /* for the unpacker: bytes of the disk that must stay free */
	long timeMs; /* for the unpacker: the time of the files that have no time of their own */
	final Layout layout = new Layout(); /* for the unpacker */
	public String mainClass = ""; /* of the manifest */
	private final JarLauncher launcher = new JarLauncher();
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

	/** macOS adds a file "._NAME" with the attributes of each file, which is no jar. */
	static boolean isJar(String fileName) {
		return fileName.endsWith(".jar") && !fileName.startsWith("._");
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
		case Frame.DIRECTORY:
			isDirectory = true;
			task = new File(taskRoot());
			break;
		case Frame.JARS:
			jars = new File(text);
			break;
		case Frame.RESERVE:
			reserve = ByteBuffer.wrap(value).getLong();
			break;
		case Frame.FILE_TIME:
			timeMs = ByteBuffer.wrap(value).getLong();
			break;
		case Frame.MAIN_CLASS:
			mainClass = text;
			break;
		case Frame.JDKS:
			jdks = text;
			break;
		default:
			layout.field(tag, value);
			launcher.field(tag, text);
			break;
		}
	}

	/** The link to an entry of the class path. */
	public File link(int index) {
		return new File(jars, index + ".jar");
	}

	/** Prepare the JVM, before any code of the program runs. */
	public void enter() throws Throwable {
		if (jars == null)
			return;
		showRealPaths();
		launcher.grantAccess();
		if (packageList().exists())
			PackageVersions.define(packageList(), task);
	}

	/** See PackageVersions. */
	File packageList() {
		return new File(jars, "packages");
	}

	/** If @type is the Main-Class, run the manifest's agent. Call it before @type is loaded. */
	public void startAgent(String type) throws IOException, Refusal {
		if (type.equals(mainClass))
			launcher.startAgent(link(0));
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

	/** The class to start. @param wanted the class that the job names, or null */
	public String mainClass(String wanted) throws IOException, Refusal {
		if (wanted != null)
			return wanted;
		if (!mainClass.isEmpty())
			return mainClass;
		if (isDirectory)
			throw new Refusal("The application has no main class. Name a class with --main or " +
				"--handler, or use --main-jar with a jar whose manifest has a Main-Class");
		throw refusal("The archive has no Main-Class in its manifest",
			LayoutAdvice.forNoMainClass(task));
	}

	/** The class path lacks the main class @type. */
	public Refusal missing(String type) throws IOException {
		return refusal("Main class not found in the archive: " + Refusal.quote(type),
			LayoutAdvice.forMissingClass(task, type));
	}

	private static Refusal refusal(String problem, String remedy) {
		return new Refusal(remedy.isEmpty() ? problem : problem + ". " + remedy);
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
		return refusal((type != null ? "The class " + Refusal.quote(type) : "A class") +
			" cannot be loaded: " + Traces.headline(thrown),
			thrown instanceof NoClassDefFoundError ? MissingLibraries.remedy() : "");
	}
}
