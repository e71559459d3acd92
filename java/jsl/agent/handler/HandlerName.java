/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

/** The name of a handler: CLASS, or CLASS::METHOD for a method of any class. */
final class HandlerName {
	private static final String SEPARATOR = "::";

	final String type;
	final String method; /* null: the class has the interface of a HandlerKind */

	HandlerName(String name) throws NoHandler {
		int at = name.lastIndexOf(SEPARATOR);

		type = at < 0 ? name : name.substring(0, at);
		method = at < 0 ? null : name.substring(at + SEPARATOR.length());
		if (type.isEmpty() || "".equals(method))
			throw NoHandler.badName(name);
	}

	/** The whole name, with this binary name for its class. */
	String in(String binaryName) {
		return method == null ? binaryName : binaryName + SEPARATOR + method;
	}
}
