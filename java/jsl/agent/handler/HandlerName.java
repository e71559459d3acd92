/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.handler;

/** The name of a handler: CLASS, or CLASS::METHOD for a method of any class. */
public final class HandlerName {
	private static final String SEPARATOR = "::";

	public final String type;
	public final String method; /* null: the class has the interface of a HandlerKind */

	public HandlerName(String name) throws NoHandler {
		int at = name.lastIndexOf(SEPARATOR);

		type = at < 0 ? name : name.substring(0, at);
		method = at < 0 ? null : name.substring(at + SEPARATOR.length());
		if (type.isEmpty() || "".equals(method))
			throw NoHandler.badName(name);
	}

	/** The whole name, with this binary name for its class. */
	public String in(String binaryName) {
		return method == null ? binaryName : binaryName + SEPARATOR + method;
	}
}
