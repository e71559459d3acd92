/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

/** A text is no JSON, or a value does not fit its type. The message names the place. */
public final class JsonException extends RuntimeException {
	private static final long serialVersionUID = 1;
	private static final int PATH_MAX = 200; /* characters */
	private static final int QUOTE_MAX = 60;

	private String path = "";

	JsonException(String message) {
		super(message);
	}

	JsonException(String message, Throwable cause) {
		super(message, cause);
	}

	/** The beginning of @text, for a message. */
	static String quote(String text) {
		return '"' + (text.length() > QUOTE_MAX ? text.substring(0, QUOTE_MAX) + "..." : text) +
			'"';
	}

	/** The exception for a failure in a member or element. A collection may refuse a value. */
	static JsonException inside(Object step, RuntimeException thrown) {
		return (thrown instanceof JsonException ? (JsonException)thrown
			: new JsonException("the value is refused", thrown)).inside(step);
	}

	/** Note that the failure was inside this member or element. */
	JsonException inside(Object step) {
		if (path.length() < PATH_MAX)
			path = "/" + step + path;
		else if (!path.startsWith("..."))
			path = "..." + path;
		return this;
	}

	@Override
	public String getMessage() {
		return path.isEmpty() ? super.getMessage() : "at " + path + ": " + super.getMessage();
	}
}
