/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jsl.agent.json.JsonReader.Kind;

/**
 * Any other class, as an object of its properties. Unknown members are skipped, and null values
 * are not written. Records and the events of S3 get their values through a constructor.
 */
final class BeanCodec extends Codec {
	private final List<Member> written = new ArrayList<>();
	private final Map<String, Member> read = new HashMap<>();
	private final List<Member> parameters = new ArrayList<>();
	private final Constructor<?> constructor;

	/** A member of the JSON object. */
	private static final class Member {
		final String name;
		final Property property; /* null for a parameter of the constructor */
		final JavaType type; /* null if it is only written */
		final Codec dates; /* for a Date in seconds, or null */
		final int position; /* of a parameter */

		Member(String name, Property property, JavaType type, int position) {
			this.name = name;
			this.property = property;
			this.type = type;
			this.position = position;
			dates = type != null && type.raw == Date.class && property != null &&
				Events.isEvent(property.owner().getName()) ? new DateCodec(type, true) : null;
		}
	}

	BeanCodec(JavaType type) {
		super(type);
		List<String> names = Events.parametersOf(type.raw);

		for (Property property : Property.allOf(type.raw))
			add(property);
		if (Property.isRecord(type.raw))
			constructor = canonical();
		else if (type.raw.isMemberClass() && !Modifier.isStatic(type.raw.getModifiers()))
			constructor = constructorOf(type.raw, type.raw.getDeclaringClass());
		else
			constructor = names == null ? constructorOf(type.raw) : ofEvent(names);
		if (!parameters.isEmpty())
			read.clear();
		for (Member parameter : parameters)
			read.put(parameter.name, parameter);
	}

	private void add(Property property) {
		String name = Events.nameOf(property.owner(), property.name);
		Member member;

		if (name == null)
			return;
		member = new Member(name, property,
			property.isWritable() ? property.typeIn(type) : null, -1);
		if (property.isReadable())
			written.add(member);
		if (property.isWritable())
			read.put(name, member);
	}

	private void addParameter(String name, Type declared) {
		parameters.add(new Member(name, null, type.resolve(declared), parameters.size()));
	}

	private Constructor<?> canonical() {
		List<Class<?>> classes = new ArrayList<>();

		for (Field component : Property.fieldsOf(type.raw)) {
			addParameter(component.getName(), component.getGenericType());
			classes.add(component.getType());
		}
		return constructorOf(type.raw, classes.toArray(new Class<?>[0]));
	}

	/** The size of an object in S3 has a constructor for Integer too. */
	private Constructor<?> ofEvent(List<String> names) {
		for (Constructor<?> candidate : type.raw.getConstructors()) {
			Type[] types = candidate.getGenericParameterTypes();

			if (types.length != names.size() || List.of(types).contains(Integer.class))
				continue;
			for (int i = 0; i < types.length; i++)
				addParameter(names.get(i), types[i]);
			return candidate;
		}
		return null;
	}

	@Override
	Object read(JsonReader in, Kind kind) {
		Object outer = in.owner;
		Object[] arguments;
		Object bean;

		if (!beginObject(in, kind))
			return null;
		arguments = parameters.isEmpty() ? null : absentArguments();
		bean = parameters.isEmpty() ? createIn(outer) : null;
		in.owner = bean;
		for (String name; (name = in.name()) != null;) {
			try {
				readMember(in, read.get(name), bean, arguments);
			} catch (JsonException e) {
				throw e.inside(name);
			}
		}
		in.owner = outer;
		return bean != null ? bean : create(constructor, arguments);
	}

	/** An object of an inner class belongs to the object whose property it is. */
	private Object createIn(Object outer) {
		if (constructor == null || constructor.getParameterCount() == 0)
			return create(constructor);
		if (!type.raw.getDeclaringClass().isInstance(outer))
			throw new JsonException(type + " is an inner class. Declare it static");
		return create(constructor, outer);
	}

	private Object[] absentArguments() {
		Object[] arguments = new Object[parameters.size()];
		boolean isRecord = Property.isRecord(type.raw);

		for (Member parameter : parameters)
			arguments[parameter.position] = isRecord ? parameter.type.codec().absent()
				: Events.absent(parameter.type);
		return arguments;
	}

	private static void readMember(JsonReader in, Member member, Object bean, Object[] arguments) {
		Object value;

		if (member == null) {
			in.skip();
			return;
		}
		value = (member.dates != null ? member.dates : member.type.codec()).read(in);
		if (member.property != null)
			member.property.set(bean, value);
		else
			arguments[member.position] = value;
	}

	@Override
	void write(JsonWriter out, Object bean) {
		out.begin('{');
		for (Member member : written) {
			Object value = member.property.get(bean);

			if (member.dates != null && value != null)
				member.dates.write(out.name(member.name), value);
			else
				out.member(member.name, value);
		}
		out.end('}');
	}
}
