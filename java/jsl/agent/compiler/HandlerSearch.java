/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import com.sun.source.util.JavacTask;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.NestingKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import jsl.agent.handler.HandlerKind;
import jsl.agent.handler.HandlerName;
import jsl.agent.handler.NoHandler;

/**
 * In a compiler: finds the handler among the types that javac has analyzed. HandlerClass
 * makes the same checks in the run JVM, and is the one that checks a method.
 */
final class HandlerSearch {
	private final Elements elements;
	private final Types types;
	private final List<TypeElement> declared = new ArrayList<>(); /* member types too */

	HandlerSearch(JavacTask task, Iterable<? extends Element> analyzed) {
		elements = task.getElements();
		types = task.getTypes();
		collect(analyzed);
	}

	private void collect(Iterable<? extends Element> members) {
		for (TypeElement type : ElementFilter.typesIn(members)) {
			declared.add(type);
			collect(type.getEnclosedElements());
		}
	}

	/**
	 * The binary name of the handler, or "" if the sources are a program.
	 *
	 * @param wanted the handler that the user has named, or ""
	 */
	String find(String wanted) throws NoHandler {
		HandlerName name = wanted.isEmpty() ? null : new HandlerName(wanted);
		TypeElement type = name == null ? theOnlyOne() : named(name.type);
		NoHandler defect;

		if (type == null)
			return "";
		if (name != null && name.method != null)
			return name.in(nameOf(type));
		defect = defectOf(type);
		if (defect != null)
			throw defect;
		return nameOf(type);
	}

	private TypeElement named(String name) throws NoHandler {
		TypeElement inJar;

		for (TypeElement type : declared)
			if (nameOf(type).equals(name) || type.getQualifiedName().contentEquals(name))
				return type;
		inJar = elements.getTypeElement(name.replace('$', '.'));
		if (inJar == null)
			throw NoHandler.missing(name, namesOf(usable()));
		return inJar;
	}

	/** Null for a program. If no handler is usable, the one whose defect explains that best. */
	private TypeElement theOnlyOne() throws NoHandler {
		List<TypeElement> usable = usable();
		TypeElement best = null;

		if (declared.stream().anyMatch(this::isProgram))
			return null;
		if (usable.size() > 1)
			throw NoHandler.several(namesOf(usable));
		if (usable.size() == 1)
			return usable.get(0);
		for (TypeElement type : declared)
			if (isHandler(type.asType()) && (best == null || isAbstract(best)))
				best = type;
		return best;
	}

	private List<TypeElement> usable() {
		List<TypeElement> usable = new ArrayList<>();

		for (TypeElement type : declared)
			if (isHandler(type.asType()) && defectOf(type) == null)
				usable.add(type);
		return usable;
	}

	private NoHandler defectOf(TypeElement type) {
		if (!isHandler(type.asType()))
			return NoHandler.noInterface(nameOf(type));
		if (isAbstract(type))
			return NoHandler.isAbstract(nameOf(type));
		if (type.getNestingKind().isNested() && !type.getModifiers().contains(Modifier.STATIC))
			return NoHandler.isInner(nameOf(type));
		return hasPlainConstructor(type) ? null : NoHandler.noConstructor(nameOf(type));
	}

	private boolean isHandler(TypeMirror type) {
		Element element = types.asElement(type);

		return element instanceof TypeElement &&
			(HandlerKind.named(nameOf((TypeElement)element)) != null ||
				types.directSupertypes(type).stream().anyMatch(this::isHandler));
	}

	private static boolean isAbstract(TypeElement type) {
		return type.getModifiers().contains(Modifier.ABSTRACT);
	}

	private static boolean hasPlainConstructor(TypeElement type) {
		return type.getKind() != ElementKind.ENUM &&
			ElementFilter.constructorsIn(type.getEnclosedElements()).stream()
				.anyMatch(constructor -> constructor.getParameters().isEmpty());
	}

	/** True if a job would start @type; see Entry. */
	private boolean isProgram(TypeElement type) {
		return type.getNestingKind() == NestingKind.TOP_LEVEL &&
			ElementFilter.methodsIn(elements.getAllMembers(type)).stream()
				.anyMatch(method -> isMain(method) || isRun(type, method));
	}

	private static boolean isMain(ExecutableElement method) {
		List<? extends VariableElement> parameters = method.getParameters();

		return method.getSimpleName().contentEquals("main") &&
			!method.getModifiers().contains(Modifier.PRIVATE) &&
			(parameters.isEmpty() || parameters.size() == 1 &&
				parameters.get(0).asType().toString().matches(".*String *(\\[\\]|\\.{3})"));
	}

	private static boolean isRun(TypeElement type, ExecutableElement method) {
		return method.getSimpleName().contentEquals("run") && method.getParameters().isEmpty() &&
			method.getModifiers().contains(Modifier.PUBLIC) &&
			(method.getModifiers().contains(Modifier.STATIC) ||
				type.getModifiers().contains(Modifier.PUBLIC) && !isAbstract(type) &&
					hasPlainConstructor(type));
	}

	private String nameOf(TypeElement type) {
		return elements.getBinaryName(type).toString();
	}

	private String namesOf(List<TypeElement> all) {
		StringJoiner names = new StringJoiner(", ");

		for (TypeElement type : all)
			names.add(type.getQualifiedName());
		return names.toString();
	}
}
