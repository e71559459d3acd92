/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.logging;

import java.util.Locale;

/** The importance of a message in the log. */
public enum LogLevel {
	UNDEFINED, TRACE, DEBUG, INFO, WARN, ERROR, FATAL;

	/** The level of this name, in any case. */
	public static LogLevel fromString(String name) {
		return valueOf(String.valueOf(name).toUpperCase(Locale.ROOT));
	}
}
