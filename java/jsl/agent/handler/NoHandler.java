/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.handler;

import jsl.agent.error.Traces;

/** A class cannot be the handler. The compiler and the run JVM use the same messages. */
public final class NoHandler extends Exception {
	private static final long serialVersionUID = 1;
	private static final int NAME_MAX = 200; /* characters */

	/** True if the class does not exist. */
	public final boolean isMissing;

	private NoHandler(String message, boolean isMissing) {
		super(message);
		this.isMissing = isMissing;
	}

	private static NoHandler of(String name, String defect) {
		return new NoHandler("The handler " + Traces.clip(name, NAME_MAX) + " " + defect, false);
	}

	/** @param others the names of the handlers that exist; may be empty */
	public static NoHandler missing(String name, String others) {
		return new NoHandler("Handler class not found: " + Traces.clip(name, NAME_MAX) +
			(others.isEmpty() ? "" : ". The sources have " + Traces.clip(others, NAME_MAX)),
			true);
	}

	/**
	 * @param name the class that the function names, or null
	 * @param method the declaration of the missing method
	 */
	public static NoHandler noMain(String kind, String name, String method) {
		return new NoHandler("A " + kind + " needs the method " + method + (name == null
			? ", and the sources have none"
			: ", and " + Traces.clip(name, NAME_MAX) + " is no class with it"), false);
	}

	public static NoHandler wrongPort(int actual, int wanted) {
		return new NoHandler("The server listened on port " + actual + ". It must listen on " +
			"$PORT (" + wanted + "). Deploy with --port " + actual + ", or with a --start-ms " +
			"above 60000 if it opens $PORT later", false);
	}

	public static NoHandler several(String names) {
		return new NoHandler("The sources have several handlers: " +
			Traces.clip(names, NAME_MAX) + ". Name one in the field \"handler\"", false);
	}

	public static NoHandler noInterface(String name) {
		return of(name, "does not implement HttpHandler, RequestHandler or " +
			"RequestStreamHandler. To call another method, name it as CLASS::METHOD");
	}

	static NoHandler badName(String name) {
		return of(name, "has neither the form CLASS nor CLASS::METHOD");
	}

	/** @param others the names of the methods that could be handlers; may be empty */
	public static NoHandler noMethod(String name, String method, String others) {
		return of(name, "has no public method " + Traces.clip(method, NAME_MAX) +
			(others.isEmpty() ? "" : ". It has " + Traces.clip(others, NAME_MAX)));
	}

	public static NoHandler badParameters(String name, String method) {
		return of(name + "::" + method, "has parameters that Lambda does not pass. It may take " +
			"a value, or an InputStream and an OutputStream, and then a Context");
	}

	public static NoHandler isRaw(String name) {
		return of(name, "implements RequestHandler without type arguments");
	}

	public static NoHandler twoSerializers(String first, String second) {
		return new NoHandler("META-INF/services names more than one CustomPojoSerializer: " +
			Traces.clip(first + ", " + second, NAME_MAX), false);
	}

	public static NoHandler isAbstract(String name) {
		return of(name, "is abstract");
	}

	public static NoHandler isInner(String name) {
		return of(name, "is an inner class. Declare it static");
	}

	public static NoHandler noConstructor(String name) {
		return of(name, "has no constructor without parameters");
	}
}
