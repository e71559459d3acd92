/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Prints lines. They may come from an application, so they cannot control the terminal. */
public final class Output {
	private static final Pattern CONTROL =
		Pattern.compile("[\\p{Cc}\\u202a-\\u202e\\u2066-\\u2069&&[^\\t\\n]]");
	private static final String WARNING = "warning: ";

	private final Consumer<String> info;
	private final Consumer<String> warning;

	public Output(Consumer<String> info, Consumer<String> warning) {
		this.info = info;
		this.warning = warning;
	}

	/** Replaces the control characters, apart from tabs and the ends of lines. */
	public static String visible(String text) {
		return CONTROL.matcher(text.replace("\r\n", "\n")).replaceAll("?");
	}

	void info(String text) {
		visible(text).lines().forEach(info);
	}

	void warn(String text) {
		warning.accept(visible(text.startsWith(WARNING) ? text.substring(WARNING.length()) : text));
	}
}
