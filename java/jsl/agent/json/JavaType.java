/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.lang.reflect.Array;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * A class with its type arguments, in which no variable and no wildcard is left. The only
 * argument of an array is the type of its elements.
 */
public final class JavaType implements ParameterizedType {
	private static final JavaType[] NONE = {};

	public final Class<?> raw;
	private final JavaType[] arguments; /* none for a raw type */
	private Codec codec; /* null until it is needed; threads may race, since codecs are immutable */

	private JavaType(Class<?> raw, JavaType... arguments) {
		this.raw = raw;
		this.arguments = arguments;
	}

	public static JavaType of(Class<?> raw) {
		return raw.isArray() ? new JavaType(raw, of(raw.getComponentType()))
			: new JavaType(raw, NONE);
	}

	/** The meaning of @type in a member of this type. An unknown variable means its bound. */
	public JavaType resolve(Type type) {
		if (type instanceof Class)
			return of((Class<?>)type);
		if (type instanceof WildcardType)
			return resolve(((WildcardType)type).getUpperBounds()[0]);
		if (type instanceof TypeVariable)
			return valueOf((TypeVariable<?>)type);
		if (type instanceof ParameterizedType)
			return withArguments((ParameterizedType)type);
		return arrayOf(resolve(((GenericArrayType)type).getGenericComponentType()));
	}

	private static JavaType arrayOf(JavaType element) {
		return new JavaType(Array.newInstance(element.raw, 0).getClass(), element);
	}

	private JavaType withArguments(ParameterizedType type) {
		Type[] given = type.getActualTypeArguments();
		JavaType[] resolved = new JavaType[given.length];

		for (int i = 0; i < given.length; i++)
			resolved[i] = resolve(given[i]);
		return new JavaType((Class<?>)type.getRawType(), resolved);
	}

	private JavaType valueOf(TypeVariable<?> variable) {
		Object declaring = variable.getGenericDeclaration();
		JavaType owner = declaring instanceof Class ? as((Class<?>)declaring) : null;
		Type bound = variable.getBounds()[0];

		if (owner != null && !owner.isRaw())
			return owner.arguments[Arrays.asList(owner.raw.getTypeParameters()).indexOf(variable)];
		/* The arguments of a bound may name the variable again. */
		return resolve(bound instanceof ParameterizedType
			? ((ParameterizedType)bound).getRawType() : bound);
	}

	/** This type as its supertype @wanted, or null if it has no such supertype. */
	public JavaType as(Class<?> wanted) {
		List<Type> parents;

		if (raw == wanted)
			return this;
		parents = new ArrayList<>(Arrays.asList(raw.getGenericInterfaces()));
		if (raw.getSuperclass() != null)
			parents.add(raw.getGenericSuperclass());
		for (Type parent : parents) {
			Type erased = parent instanceof Class ? parent
				: ((ParameterizedType)parent).getRawType();

			if (wanted.isAssignableFrom((Class<?>)erased))
				return resolve(parent).as(wanted);
		}
		return null;
	}

	public boolean isRaw() {
		return arguments.length == 0;
	}

	/** The type argument of this number; Object for a raw type. */
	JavaType argument(int index) {
		return isRaw() ? of(Object.class) : arguments[index];
	}

	Codec codec() {
		Codec known = codec;

		if (known == null)
			codec = known = Codecs.of(this);
		return known;
	}

	/** This type in the form that other libraries expect. */
	public Type reflected() {
		return isRaw() || raw.isArray() ? raw : this;
	}

	@Override
	public Type[] getActualTypeArguments() {
		Type[] types = new Type[arguments.length];

		for (int i = 0; i < types.length; i++)
			types[i] = arguments[i].reflected();
		return types;
	}

	@Override
	public Type getRawType() {
		return raw;
	}

	@Override
	public Type getOwnerType() {
		return raw.getDeclaringClass();
	}

	@Override
	public boolean equals(Object other) {
		return other instanceof JavaType && raw == ((JavaType)other).raw &&
			Arrays.equals(arguments, ((JavaType)other).arguments);
	}

	@Override
	public int hashCode() {
		return raw.hashCode() ^ Arrays.hashCode(arguments);
	}

	@Override
	public String toString() {
		StringJoiner names = new StringJoiner(", ", raw.getTypeName() + "<", ">");

		if (reflected() == raw)
			return raw.getTypeName();
		for (JavaType argument : arguments)
			names.add(argument.toString());
		return names.toString();
	}
}
