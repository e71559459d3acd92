/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.logging;

import java.util.Locale;

/** The values of AWS_LAMBDA_LOG_FORMAT. */
public enum LogFormat {
	JSON, TEXT;

	/** The format of this name, in any case. */
	public static LogFormat fromString(String name) {
		return valueOf(String.valueOf(name).toUpperCase(Locale.ROOT));
	}
}
