/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A property of a class, by Lambda's rules. A public getter or field gives its value, and any
 * setter or a public field takes it. Annotations have no effect.
 */
final class Property {
	final String name;
	private Field field; /* public */
	private Method getter;
	private Method setter;

	private Property(String name) {
		this.name = name;
	}

	/** The properties of @raw: first in the order of its fields, then by name. */
	static Collection<Property> allOf(Class<?> raw) {
		Map<String, Property> byName = new TreeMap<>();
		Map<String, Property> ordered = new LinkedHashMap<>();
		List<Field> fields = fieldsOf(raw);

		for (Method method : methodsOf(raw))
			offer(byName, method, isRecord(raw) ? fields : List.of());
		for (Field field : fields) {
			if (Modifier.isPublic(field.getModifiers())) {
				field.trySetAccessible();
				named(byName, field.getName()).field = field;
			}
			if (byName.containsKey(field.getName()))
				ordered.put(field.getName(), byName.get(field.getName()));
		}
		ordered.putAll(byName);
		return ordered.values();
	}

	static boolean isRecord(Class<?> raw) {
		return raw.getSuperclass() != null &&
			raw.getSuperclass().getName().equals("java.lang.Record");
	}

	/** The fields that hold the state of an object; those of a superclass come first. */
	static List<Field> fieldsOf(Class<?> raw) {
		List<Field> fields = raw.getSuperclass() == null ? new ArrayList<>()
			: fieldsOf(raw.getSuperclass());

		for (Field field : raw.getDeclaredFields())
			if (isOwn(field) && !Modifier.isTransient(field.getModifiers()))
				fields.add(field);
		return fields;
	}

	/** Those of a subclass come first, and those that only an interface has come last. */
	private static List<Method> methodsOf(Class<?> raw) {
		List<Method> methods = new ArrayList<>();

		for (Class<?> c = raw; c != null && c != Object.class; c = c.getSuperclass())
			for (Method method : c.getDeclaredMethods())
				if (isOwn(method))
					methods.add(method);
		for (Method method : raw.getMethods())
			if (isOwn(method) && method.getDeclaringClass().isInterface())
				methods.add(method);
		return methods;
	}

	private static boolean isOwn(Member member) {
		return !Modifier.isStatic(member.getModifiers()) && !member.isSynthetic();
	}

	private static Property named(Map<String, Property> all, String name) {
		all.putIfAbsent(name, new Property(name));
		return all.get(name);
	}

	/** @param components the fields of a record, whose accessors have their names */
	private static void offer(Map<String, Property> all, Method method, List<Field> components) {
		String name = method.getName();
		Class<?> result = method.getReturnType();

		if (method.getParameterCount() == 1 && hasPrefix(name, "set"))
			named(all, behind(name, "set")).offerSetter(method);
		if (method.getParameterCount() != 0 || result == void.class ||
				!Modifier.isPublic(method.getModifiers()))
			return;
		for (Field component : components) {
			if (component.getName().equals(name)) {
				named(all, name).offerGetter(method);
				return;
			}
		}
		if (hasPrefix(name, "get"))
			named(all, behind(name, "get")).offerGetter(method);
		else if (hasPrefix(name, "is") && (result == boolean.class || result == Boolean.class))
			named(all, behind(name, "is")).offerGetter(method);
	}

	private static boolean hasPrefix(String name, String prefix) {
		return name.length() > prefix.length() && name.startsWith(prefix);
	}

	/** getName gives name, but getURL gives URL. */
	private static String behind(String method, String prefix) {
		String name = method.substring(prefix.length());

		if (name.length() > 1 && Character.isUpperCase(name.charAt(1)))
			return name;
		return Character.toLowerCase(name.charAt(0)) + name.substring(1);
	}

	private void offerGetter(Method method) {
		if (getter != null && !(getter.getName().startsWith("is") &&
				method.getName().startsWith("get")))
			return;
		method.trySetAccessible();
		getter = method;
	}

	private void offerSetter(Method method) {
		if (setter != null && (setter.getDeclaringClass() != method.getDeclaringClass() ||
				rank(setter).compareTo(rank(method)) <= 0))
			return;
		method.trySetAccessible();
		setter = method;
	}

	/** Among overloaded setters a primitive comes first, then a String; then names decide. */
	private static String rank(Method setter) {
		Class<?> parameter = setter.getParameterTypes()[0];

		return (parameter.isPrimitive() ? "0" : parameter == String.class ? "1" : "2") +
			parameter.getName();
	}

	boolean isReadable() {
		return getter != null || field != null;
	}

	boolean isWritable() {
		return setter != null || field != null;
	}

	/** The class that declares the property. */
	Class<?> owner() {
		return (getter != null ? getter : setter != null ? setter : (Member)field)
			.getDeclaringClass();
	}

	/** The type that set() takes in an object of the type @bean. */
	JavaType typeIn(JavaType bean) {
		return bean.resolve(setter != null ? setter.getGenericParameterTypes()[0]
			: field.getGenericType());
	}

	Object get(Object bean) {
		try {
			return getter != null ? getter.invoke(bean) : field.get(bean);
		} catch (ReflectiveOperationException e) {
			throw Codec.failed("the getter", e).inside(name);
		}
	}

	void set(Object bean, Object value) {
		try {
			if (setter != null)
				setter.invoke(bean, value);
			else
				field.set(bean, value);
		} catch (ReflectiveOperationException e) {
			throw Codec.failed("the setter", e);
		}
	}
}
