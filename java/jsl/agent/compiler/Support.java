/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.Elements;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.StandardLocation;

/**
 * Keeps the job's own sources from changing what its support means. They must not declare a
 * class of the support or of a library. Nor may they take a name that the support uses for such
 * a class, because a class of the same package wins over java.lang and over an import with *.
 * Each error points to the job's own declaration.
 */
final class Support {
	/** The support depends on these even if it selects no member, as in main(String[]). */
	private static final Set<String> BASIC = Set.of("java.lang.Object", "java.lang.String");
	private static final Set<String> JDK_ROOTS = Set.of("java", "javax");

	private final JavacTask task;
	private final JavaFileManager files;
	private final Diagnostics diagnostics;
	private final List<CompilationUnitTree> units = new ArrayList<>();
	private final Map<CompilationUnitTree, SourceFile> ownUnits = new LinkedHashMap<>();
	private final Set<String> declared = new HashSet<>(); /* the top-level types of the support */

	/** A top-level type. */
	private static final class Type {
		final CompilationUnitTree unit;
		final ClassTree tree;
		final String simpleName;
		final String name;

		Type(CompilationUnitTree unit, ClassTree tree) {
			this.unit = unit;
			this.tree = tree;
			simpleName = tree.getSimpleName().toString();
			name = prefix(unit) + simpleName;
		}
	}

	/** The simple names in a file of the support, each with the members that it selects. */
	private static final class Names extends TreeScanner<Void, Void> {
		final Map<String, Set<String>> selected = new HashMap<>();
		final Set<String> annotations = new HashSet<>();

		private Set<String> of(IdentifierTree tree) {
			return selected.computeIfAbsent(tree.getName().toString(), k -> new HashSet<>());
		}

		@Override
		public Void visitIdentifier(IdentifierTree tree, Void none) {
			of(tree);
			return null;
		}

		@Override
		public Void visitMemberSelect(MemberSelectTree tree, Void none) {
			if (tree.getExpression() instanceof IdentifierTree)
				of((IdentifierTree)tree.getExpression()).add(tree.getIdentifier().toString());
			return super.visitMemberSelect(tree, none);
		}

		@Override
		public Void visitAnnotation(AnnotationTree tree, Void none) {
			annotations.add(tree.getAnnotationType().toString());
			return super.visitAnnotation(tree, none);
		}
	}

	Support(JavacTask task, JavaFileManager files, Diagnostics diagnostics) {
		this.task = task;
		this.files = files;
		this.diagnostics = diagnostics;
	}

	void add(CompilationUnitTree unit, SourceFile source) {
		if (source.isSupport())
			units.add(unit);
		else
			ownUnits.put(unit, source);
	}

	/** The package of @unit with a dot, or "". */
	static String prefix(CompilationUnitTree unit) {
		return unit.getPackageName() == null ? "" : unit.getPackageName() + ".";
	}

	private static List<Type> typesIn(Collection<CompilationUnitTree> units) {
		List<Type> types = new ArrayList<>();

		for (CompilationUnitTree unit : units)
			for (Tree tree : unit.getTypeDecls())
				if (tree instanceof ClassTree)
					types.add(new Type(unit, (ClassTree)tree));
		return types;
	}

	private void refuse(Type type, String why) {
		LineMap lines = type.unit.getLineMap();
		long at = Math.max(0,
			Trees.instance(task).getSourcePositions().getStartPosition(type.unit, type.tree));

		diagnostics.error(ownUnits.get(type.unit), lines.getLineNumber(at),
			lines.getColumnNumber(at),
			"the class " + type.name + " " + why + "; rename or remove it");
	}

	/** Call this after parsing. */
	void refuseReplacements() throws IOException {
		if (units.isEmpty())
			return;
		for (Type type : typesIn(units))
			declared.add(type.name);
		for (Type type : typesIn(ownUnits.keySet())) {
			if (declared.contains(type.name))
				refuse(type, "would replace a class of the support");
			else if (type.name.startsWith("jsl.agent.") || isInJar(type.name))
				refuse(type, "would replace a class of a library");
		}
	}

	private boolean isInJar(String name) throws IOException {
		return files.getJavaFileForInput(StandardLocation.CLASS_PATH, name,
			JavaFileObject.Kind.CLASS) != null;
	}

	/** Call this after the analysis. A refusal replaces its errors, which follow from it. */
	void refuseShadows() throws IOException {
		List<Type> own = units.isEmpty() ? List.of() : typesIn(ownUnits.keySet());
		Map<Type, String> refused = new LinkedHashMap<>();

		for (CompilationUnitTree unit : units) {
			Names names = new Names();

			names.scan(unit.getTypeDecls(), null);
			for (Type type : own) {
				String hidden;

				if (!names.selected.containsKey(type.simpleName) ||
						!prefix(unit).equals(prefix(type.unit)))
					continue;
				hidden = hidden(unit, names, type);
				if (hidden != null)
					refused.putIfAbsent(type, hidden);
			}
		}
		if (!refused.isEmpty())
			diagnostics.clear();
		for (Map.Entry<Type, String> one : refused.entrySet())
			refuse(one.getKey(), "would hide " + one.getValue() + " from the support");
	}

	/** The class or package that @own hides from @unit, or null if @unit may mean @own. */
	private String hidden(CompilationUnitTree unit, Names names, Type own) throws IOException {
		Elements elements = task.getElements();
		String name = own.simpleName;

		for (String other : otherMeanings(unit, name)) {
			TypeElement type = elements.getTypeElement(elements.getModuleElement(""), other);

			if (type != null && type.getModifiers().contains(Modifier.PUBLIC) &&
					!other.equals(own.name) && isMeant(type, names, own))
				return other;
		}
		return !names.selected.get(name).isEmpty() && isRootPackage(name)
			? "the package " + name : null;
	}

	/**
	 * True if a file with these @names means @other, and not the job's class @own. A task may well
	 * ask for a Stack, or for an Order although JUnit has that annotation. So these count only
	 * if the file selects a static member, or needs an annotation.
	 */
	private boolean isMeant(TypeElement other, Names names, Type own) throws IOException {
		Element outermost = other;
		String name;

		if (other.getKind() == ElementKind.ANNOTATION_TYPE)
			return names.annotations.contains(own.simpleName) ||
				own.tree.getKind() == Tree.Kind.ANNOTATION_TYPE;
		while (outermost.getEnclosingElement() instanceof TypeElement)
			outermost = outermost.getEnclosingElement();
		name = ((TypeElement)outermost).getQualifiedName().toString();
		return BASIC.contains(name) || declared.contains(name) || isInJar(name) ||
			hasStatic(other, names.selected.get(own.simpleName));
	}

	/** The classes that a class of the same package called @name could hide from @unit. */
	private static List<String> otherMeanings(CompilationUnitTree unit, String name) {
		List<String> meanings = new ArrayList<>(List.of("java.lang." + name));

		for (ImportTree tree : unit.getImports()) {
			String imported = tree.getQualifiedIdentifier().toString();

			if (imported.endsWith("." + name))
				return List.of();
			if (imported.endsWith(".*"))
				meanings.add(imported.substring(0, imported.length() - 1) + name);
		}
		return meanings;
	}

	private static boolean hasStatic(TypeElement type, Set<String> members) {
		for (Element member : type.getEnclosedElements())
			if (member.getModifiers().containsAll(Set.of(Modifier.PUBLIC, Modifier.STATIC)) &&
					members.contains(member.getSimpleName().toString()))
				return true;
		return false;
	}

	/** True if @name begins the name of a package of the JDK, the support or a jar. */
	private boolean isRootPackage(String name) throws IOException {
		for (CompilationUnitTree unit : units)
			if (prefix(unit).startsWith(name + "."))
				return true;
		return JDK_ROOTS.contains(name) || files.list(StandardLocation.CLASS_PATH, name,
			Set.of(JavaFileObject.Kind.CLASS), true).iterator().hasNext();
	}
}
