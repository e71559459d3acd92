/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.util.StringJoiner;

/**
 * The interfaces that make a class a handler. They are known by name, because a compiler
 * loads no class of a program.
 */
enum HandlerKind {
	HTTP("com.sun.net.httpserver.HttpHandler") {
		@Override
		Handler adapt(Object target) {
			return new Context(target);
		}
	};

	private final String interfaceName;

	HandlerKind(String interfaceName) {
		this.interfaceName = interfaceName;
	}

	/** @param target implements the interface of this kind */
	abstract Handler adapt(Object target);

	/** The kind whose interface has this binary name, or null. */
	static HandlerKind named(String name) {
		for (HandlerKind kind : values())
			if (kind.interfaceName.equals(name))
				return kind;
		return null;
	}

	/** The interfaces, for a message. */
	static String interfaces() {
		StringJoiner names = new StringJoiner(" or ");

		for (HandlerKind kind : values())
			names.add(kind.interfaceName);
		return names.toString();
	}
}
