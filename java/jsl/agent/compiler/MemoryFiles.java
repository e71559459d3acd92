/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import jsl.agent.jvm.ClassPath;

/**
 * The files of javac: the modules of the JDK, Lambda's types, the jars, and files in memory.
 * Without a source path, a source can use nothing else.
 */
final class MemoryFiles extends ForwardingJavaFileManager<StandardJavaFileManager> {
	/** Limit for all class files of a job: JSL_RUNNER__CLASSES_MAX. */
	static final int CLASSES_MAX = 16 << 20;

	private final List<ClassFile> classes = new ArrayList<>();
	private int total;
	private boolean full;

	/** A class file that javac has written. */
	static final class ClassFile extends SimpleJavaFileObject {
		final String name;
		byte[] bytes = new byte[0];
		private final MemoryFiles owner;

		ClassFile(String name, MemoryFiles owner) {
			super(URI.create("memory:///class"), Kind.CLASS);
			this.name = name;
			this.owner = owner;
		}

		@Override
		public OutputStream openOutputStream() {
			return new ByteArrayOutputStream() {
				@Override
				public void close() throws IOException {
					owner.charge(size());
					bytes = toByteArray();
				}
			};
		}
	}

	MemoryFiles(StandardJavaFileManager standard) throws IOException {
		super(standard);
		standard.setLocation(StandardLocation.CLASS_PATH, ClassPath.jars());
		standard.setLocation(StandardLocation.SOURCE_PATH, Collections.emptyList());
	}

	private void charge(int bytes) throws IOException {
		if (bytes > CLASSES_MAX - total) {
			full = true;
			throw new IOException("class files too large");
		}
		total += bytes;
	}

	@Override
	public JavaFileObject getJavaFileForOutput(JavaFileManager.Location location,
			String className, JavaFileObject.Kind kind, FileObject sibling) {
		ClassFile file = new ClassFile(className, this);

		classes.add(file);
		return file;
	}

	/** javac takes the first class of a name, so Lambda's types win over a copy in a jar. */
	@Override
	public Iterable<JavaFileObject> list(JavaFileManager.Location location, String packageName,
			Set<JavaFileObject.Kind> kinds, boolean recurse) throws IOException {
		Iterable<JavaFileObject> others = super.list(location, packageName, kinds, recurse);
		List<JavaFileObject> all;

		if (location != StandardLocation.CLASS_PATH || !packageName.startsWith(LambdaType.PACKAGE))
			return others;
		all = LambdaType.allIn(packageName);
		others.forEach(all::add);
		return all;
	}

	@Override
	public String inferBinaryName(JavaFileManager.Location location, JavaFileObject file) {
		return file instanceof LambdaType ? ((LambdaType)file).binaryName
			: super.inferBinaryName(location, file);
	}

	/**
	 * Even without annotation processors, javac would start the plug-ins that it finds with
	 * this loader. A compiler serves many jobs, so it must run no code of a jar (rule 3).
	 */
	@Override
	public ClassLoader getClassLoader(JavaFileManager.Location location) {
		return new URLClassLoader(new URL[0], null);
	}

	@Override
	public boolean isSameFile(FileObject a, FileObject b) {
		return a == b;
	}

	/**
	 * javac asks whether the sources of a module are where they belong. They are all in
	 * memory.
	 */
	@Override
	public boolean contains(JavaFileManager.Location location, FileObject file)
			throws IOException {
		return file instanceof SourceFile || super.contains(location, file);
	}

	List<ClassFile> classes() {
		return classes;
	}

	boolean isFull() {
		return full;
	}

	/** Forget the files of the last job. */
	void reset() {
		classes.clear();
		total = 0;
		full = false;
	}
}
