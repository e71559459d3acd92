/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import jsl.agent.error.Refusal;
import jsl.agent.protocol.Types;

/**
 * Sorts the classes of a job by the JUnit that may find tests in them. It initializes no class,
 * and needs no JUnit. With support, only the classes of the support count (S36).
 */
final class TestClasses implements Comparator<Class<?>> {
	private static final String TESTABLE = "org.junit.platform.commons.annotation.Testable";

	final List<Class<?>> forJunit4 = new ArrayList<>();
	final List<Class<?>> forPlatform = new ArrayList<>();
	private final Types types;

	TestClasses(Types types) {
		this.types = types;
	}

	/** @param wanted the names of the classes to run; empty: all */
	void find(List<String> wanted) throws ClassNotFoundException, Refusal {
		List<String> known = types.support().isEmpty() ? types.own() : types.support();

		for (String name : wanted)
			if (!known.contains(name))
				throw new Refusal("With junit, args name test classes. " + Refusal.quote(name) +
					" is none of " + String.join(", ", known));
		for (String name : known)
			if (wanted.isEmpty() || wanted.contains(name))
				addWithMembers(Class.forName(name, false, ClassLoader.getSystemClassLoader()));
	}

	/** The platform finds the inner classes of a class by itself, but not the static ones. */
	private void addWithMembers(Class<?> type) throws Refusal {
		Class<?>[] members = type.getDeclaredClasses();

		if (!Modifier.isAbstract(type.getModifiers())) {
			Set<Class<?>> inner = new HashSet<>();

			addAnnotations(type, inner, new HashSet<>());
			if (isForJunit4(type))
				forJunit4.add(type);
			if (isTestable(inner))
				forPlatform.add(type);
		}
		Arrays.sort(members, this);
		for (Class<?> member : members)
			if (Modifier.isStatic(member.getModifiers()))
				addWithMembers(member);
	}

	@Override
	public int compare(Class<?> a, Class<?> b) {
		return a.getName().compareTo(b.getName());
	}

	private static boolean isForJunit4(Class<?> type) {
		for (Class<?> t = type; t != null && t != Object.class; t = t.getSuperclass()) {
			if (t.getName().equals("junit.framework.TestCase"))
				return true;
			for (Class<?> annotation : annotationsIn(t))
				if (annotation.getName().equals("org.junit.Test") ||
						annotation.getName().equals("org.junit.runner.RunWith"))
					return true;
		}
		return false;
	}

	/** Add those of @type, of its inner classes and of their supertypes to @all. */
	private void addAnnotations(Class<?> type, Set<Class<?>> all, Set<Class<?>> seen)
			throws Refusal {
		if (type == null || type.getModule().isNamed() || !seen.add(type))
			return;
		Set<Class<?>> own = annotationsIn(type);

		if (!types.support().isEmpty() && types.isOwn(type) && usesJunit(type, own))
			throw new Refusal("The class " + Refusal.quote(type.getName()) +
				" must not use JUnit or have a static suite(), because the support extends it");
		all.addAll(own);
		addAnnotations(type.getSuperclass(), all, seen);
		for (Class<?> parent : type.getInterfaces())
			addAnnotations(parent, all, seen);
		for (Class<?> member : type.getDeclaredClasses())
			if (!Modifier.isStatic(member.getModifiers()))
				addAnnotations(member, all, seen);
	}

	/** True if a test that extends @type would get further tests or rules from it. */
	private static boolean usesJunit(Class<?> type, Set<Class<?>> annotations) {
		for (Class<?> annotation : withTheirOwn(annotations))
			if (annotation.getName().startsWith("org.junit."))
				return true;
		/* JUnit 3 needs no annotation. Its suite() replaces all tests of a class. */
		for (Method method : type.getDeclaredMethods())
			if (method.getName().equals("suite") && Modifier.isStatic(method.getModifiers()))
				return true;
		return type.getSuperclass() != null && type.getSuperclass().getName().startsWith("junit.");
	}

	/** The annotations of @type and of the methods and fields that it declares. */
	private static Set<Class<?>> annotationsIn(Class<?> type) {
		List<AnnotatedElement> elements = new ArrayList<>(List.of(type));
		Set<Class<?>> all = new HashSet<>();

		elements.addAll(Arrays.asList(type.getDeclaredMethods()));
		elements.addAll(Arrays.asList(type.getDeclaredFields()));
		for (AnnotatedElement element : elements)
			for (Annotation annotation : element.getDeclaredAnnotations())
				all.add(annotation.annotationType());
		return all;
	}

	/** @annotations and their annotations, at any depth. */
	private static List<Class<?>> withTheirOwn(Set<Class<?>> annotations) {
		List<Class<?>> all = new ArrayList<>(annotations);

		for (int i = 0; i < all.size(); i++)
			for (Annotation annotation : all.get(i).getDeclaredAnnotations())
				if (!all.contains(annotation.annotationType()))
					all.add(annotation.annotationType());
		return all;
	}

	/** Each engine of the platform marks its annotations of tests in this way. */
	private static boolean isTestable(Set<Class<?>> annotations) {
		for (Class<?> annotation : withTheirOwn(annotations))
			if (annotation.getName().equals(TESTABLE))
				return true;
		return false;
	}
}
