/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.handler;

/**
 * The interfaces that make a class a handler. They are known by name, because a compiler
 * loads no class of a program. If a class has several, the first one counts.
 */
public enum HandlerKind {
	HTTP("com.sun.net.httpserver.HttpHandler"),
	STREAMS("com.amazonaws.services.lambda.runtime.RequestStreamHandler"),
	REQUESTS("com.amazonaws.services.lambda.runtime.RequestHandler");

	private final String interfaceName;

	HandlerKind(String interfaceName) {
		this.interfaceName = interfaceName;
	}

	/** The kind whose interface has this binary name, or null. */
	public static HandlerKind named(String name) {
		for (HandlerKind kind : values())
			if (kind.interfaceName.equals(name))
				return kind;
		return null;
	}

	/** The kind of @type, or null. */
	public static HandlerKind of(Class<?> type) {
		for (HandlerKind kind : values())
			if (kind.isAbove(type))
				return kind;
		return null;
	}

	private boolean isAbove(Class<?> type) {
		for (Class<?> implemented : type.getInterfaces())
			if (isAbove(implemented))
				return true;
		return type.getName().equals(interfaceName) ||
			type.getSuperclass() != null && isAbove(type.getSuperclass());
	}
}
