/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import jsl.agent.call.Handler;
import jsl.agent.handler.HandlerKind;
import jsl.agent.handler.HandlerName;
import jsl.agent.handler.NoHandler;
import jsl.agent.http.Context;
import jsl.agent.jvm.Environment;
import jsl.agent.lambda.LambdaHandler;
import jsl.agent.lambda.LambdaMethod;
import jsl.agent.lambda.LambdaVariables;
import jsl.agent.protocol.Deployment;

/** In a run JVM: checks the class of a handler, and creates its only object. */
public final class HandlerClass {
	private final Class<?> type;
	private final String name; /* with the binary name of the class */
	private final LambdaMethod method; /* null for an HttpHandler */
	private final Constructor<?> constructor; /* null for a static method */

	/** It runs no code of the class. */
	private HandlerClass(String given) throws NoHandler {
		HandlerName parts = new HandlerName(given);

		type = load(parts.type);
		name = parts.in(type.getName());
		method = parts.method != null ? LambdaMethod.named(type, parts.method) : methodOf(type);
		constructor = method != null && method.isStatic() ? null : constructorOf(type);
	}

	/** Check a handler without running its code. Returns its name with that of its class file. */
	public static String check(String name) throws NoHandler {
		return new HandlerClass(name).name;
	}

	/** Throws NoHandler, or the exception of the class's own code. */
	static Handler start(String name, Deployment deployment) throws Throwable {
		HandlerClass found = new HandlerClass(name);
		LambdaVariables variables;

		if (found.method == null)
			return new Context(found.create());
		variables = new LambdaVariables(deployment);
		Environment.add(variables.all(found.name));
		return new LambdaHandler(found.method, found.create(), variables);
	}

	/** Initialize the class. Returns its object, or null if the handler needs none. */
	private Object create() throws Throwable {
		try {
			/* newInstance() would add frames to the trace of a static initializer. */
			Class.forName(type.getName(), true, type.getClassLoader());
			if (constructor == null)
				return null;
			constructor.setAccessible(true);
			return constructor.newInstance();
		} catch (InvocationTargetException | ExceptionInInitializerError e) {
			throw e.getCause() != null ? e.getCause() : e;
		}
	}

	/** A member class may be named as in a source. The JDK and the agent do not count. */
	private static Class<?> load(String name) throws NoHandler {
		ClassLoader loader = ClassLoader.getSystemClassLoader();
		StringBuilder binary = new StringBuilder(name);

		while (!name.startsWith("jsl.agent.")) {
			int dot = binary.lastIndexOf(".");

			try {
				Class<?> type = Class.forName(binary.toString(), false, loader);

				if (type.getClassLoader() == loader)
					return type;
			} catch (ClassNotFoundException e) {
				/* perhaps a member class */
			}
			if (dot < 0)
				break;
			binary.setCharAt(dot, '$');
		}
		throw NoHandler.missing(name, "");
	}

	private static LambdaMethod methodOf(Class<?> type) throws NoHandler {
		HandlerKind kind = HandlerKind.of(type);

		if (kind == null)
			throw NoHandler.noInterface(type.getName());
		if (kind == HandlerKind.HTTP)
			return null;
		return kind == HandlerKind.STREAMS ? LambdaMethod.ofStreams(type)
			: LambdaMethod.ofRequests(type);
	}

	private static Constructor<?> constructorOf(Class<?> type) throws NoHandler {
		if (Modifier.isAbstract(type.getModifiers()))
			throw NoHandler.isAbstract(type.getName());
		if (type.isMemberClass() && !Modifier.isStatic(type.getModifiers()))
			throw NoHandler.isInner(type.getName());
		try {
			return type.getDeclaredConstructor();
		} catch (NoSuchMethodException e) {
			throw NoHandler.noConstructor(type.getName());
		}
	}
}
