/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.TreeSet;
import jsl.agent.handler.NoHandler;
import jsl.agent.json.JavaType;

/**
 * The method of a handler for Lambda, and the meaning of its parameters. Finding it runs no code
 * of its class.
 */
public final class LambdaMethod {
	/* The letters of a shape, one for each parameter. */
	static final char VALUE = 'T';
	static final char INPUT = 'I';
	static final char OUTPUT = 'O';
	static final char CONTEXT = 'C';
	/** The best first. */
	private static final List<String> SHAPES =
		List.of("IOC", "TC", "IC", "OC", "IO", "C", "T", "I", "O", "");

	final Method method;
	final String shape;
	final JavaType input; /* null without VALUE */
	final JavaType output; /* null if the result is ignored */

	private LambdaMethod(JavaType owner, Method method) {
		JavaType result = owner.resolve(method.getGenericReturnType());

		this.method = method;
		shape = shapeOf(method);
		input = has(VALUE) ? owner.resolve(method.getGenericParameterTypes()[0]) : null;
		output = has(INPUT) || has(OUTPUT) || result.raw == void.class || result.raw == Void.class
			? null : result;
		method.setAccessible(true); /* the class need not be public */
	}

	public static LambdaMethod ofStreams(Class<?> type) throws NoHandler {
		return new LambdaMethod(JavaType.of(type), best(RequestStreamHandler.class,
			"handleRequest"));
	}

	public static LambdaMethod ofRequests(Class<?> type) throws NoHandler {
		JavaType handler = JavaType.of(type).as(RequestHandler.class);

		if (handler.isRaw())
			throw NoHandler.isRaw(type.getName());
		return new LambdaMethod(handler, best(RequestHandler.class, "handleRequest"));
	}

	public static LambdaMethod named(Class<?> type, String name) throws NoHandler {
		return new LambdaMethod(JavaType.of(type), best(type, name));
	}

	private static Method best(Class<?> type, String name) throws NoHandler {
		TreeSet<String> others = new TreeSet<>();
		boolean exists = false;
		Method best = null;

		for (Method method : type.getMethods()) {
			boolean fits = SHAPES.contains(shapeOf(method));

			if (method.getName().equals(name)) {
				exists = true;
				if (fits && (best == null || isBetter(method, best)))
					best = method;
			} else if (fits && method.getDeclaringClass() != Object.class) {
				others.add(method.getName());
			}
		}
		if (best == null)
			throw exists ? NoHandler.badParameters(type.getName(), name)
				: NoHandler.noMethod(type.getName(), name, String.join(", ", others));
		return best;
	}

	/** Lambda leaves the choice between equal shapes to chance; here the text decides. */
	private static boolean isBetter(Method a, Method b) {
		int order = SHAPES.indexOf(shapeOf(a)) - SHAPES.indexOf(shapeOf(b));

		if (a.isBridge() != b.isBridge())
			return b.isBridge();
		return order != 0 ? order < 0 : a.toString().compareTo(b.toString()) < 0;
	}

	private static String shapeOf(Method method) {
		StringBuilder shape = new StringBuilder();

		for (Class<?> parameter : method.getParameterTypes())
			shape.append(parameter == InputStream.class ? INPUT
				: parameter == OutputStream.class ? OUTPUT
				: parameter == Context.class ? CONTEXT : VALUE);
		return shape.toString();
	}

	boolean has(char letter) {
		return shape.indexOf(letter) >= 0;
	}

	public boolean isStatic() {
		return Modifier.isStatic(method.getModifiers());
	}
}
