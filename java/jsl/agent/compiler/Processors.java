/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.Diagnostic;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.StandardLocation;

/**
 * The annotation processors in the jars. They never run, so a source that uses one of
 * their annotations gets a warning. No class of a jar is loaded to find these annotations. An
 * annotation belongs to a processor if its package is in the processor's jar, as with Lombok,
 * or is above the processor's own package, as with MapStruct.
 */
final class Processors {
	private static final String SERVICE = "META-INF/services/javax.annotation.processing.Processor";
	private static final int SERVICE_MAX = 8 << 10; /* bytes */

	private final Map<String, File> jarOfPackage = new HashMap<>();
	private final JavaFileManager files;

	Processors(List<File> jars, JavaFileManager files) {
		this.files = files;
		for (File jar : jars) {
			try (ZipFile zip = new ZipFile(jar)) {
				if (zip.getEntry(SERVICE) != null)
					add(jar.getCanonicalFile(), zip);
			} catch (IOException e) {
				/* javac reports a damaged jar */
			}
		}
	}

	private void add(File jar, ZipFile zip) throws IOException {
		String names;

		try (InputStream in = zip.getInputStream(zip.getEntry(SERVICE))) {
			names = new String(in.readNBytes(SERVICE_MAX), StandardCharsets.UTF_8);
		}
		for (String name : names.replaceAll("#.*", "").split("\\s+"))
			for (String p = parent(name); !p.isEmpty(); p = parent(p))
				jarOfPackage.putIfAbsent(p, jar);
		for (ZipEntry entry : Collections.list(zip.entries())) {
			String name = entry.getName();
			int end = name.lastIndexOf('/');

			if (end > 0 && name.endsWith(".class"))
				jarOfPackage.putIfAbsent(name.substring(0, end).replace('/', '.'), jar);
		}
	}

	private static String parent(String name) {
		return name.substring(0, Math.max(name.lastIndexOf('.'), 0));
	}

	/**
	 * Warn once for each jar, at the first of its annotations. This needs only the syntax, so
	 * the warning comes before the errors about the missing code.
	 */
	void warn(JavacTask task, Iterable<? extends CompilationUnitTree> units) {
		Set<File> warned = new HashSet<>();

		if (jarOfPackage.isEmpty())
			return;
		for (CompilationUnitTree unit : units) {
			unit.accept(new TreeScanner<Void, Void>() {
				@Override
				public Void visitAnnotation(AnnotationTree tree, Void none) {
					String name = tree.getAnnotationType().toString();
					File jar = jarOf(name, unit);

					if (jar != null && warned.add(jar))
						Trees.instance(task).printMessage(Diagnostic.Kind.WARNING,
							"jsl runs no annotation processors, so " + jar.getName() +
							" generates no code for @" + name, tree, unit);
					return null;
				}
			}, null);
		}
	}

	/** The jar with the processor for the annotation that @unit calls @name, or null. */
	private File jarOf(String name, CompilationUnitTree unit) {
		for (String type : meanings(name, unit)) {
			File jar = jarOfPackage.get(parent(type));

			if (jar != null && exists(type))
				return jar;
		}
		return null;
	}

	/** The qualified names that @name can stand for. An import of one type hides the others. */
	private static List<String> meanings(String name, CompilationUnitTree unit) {
		List<String> types = new ArrayList<>(List.of(name));

		for (ImportTree tree : unit.getImports()) {
			String imported = tree.getQualifiedIdentifier().toString();

			if (imported.endsWith("." + name))
				return List.of(imported);
			if (imported.endsWith(".*"))
				types.add(parent(imported) + "." + name);
		}
		return types;
	}

	private boolean exists(String type) {
		try {
			return files.getJavaFileForInput(StandardLocation.CLASS_PATH, type,
				JavaFileObject.Kind.CLASS) != null;
		} catch (IOException e) {
			throw new UncheckedIOException(e);
		}
	}
}
