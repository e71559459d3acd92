/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

import jsl.agent.lambda.LambdaLog;

/** The logger for code that has no Context, such as an appender of log4j. */
public final class LambdaRuntime {
	private static final LambdaLogger LOGGER = new LambdaLog(System.out);

	private LambdaRuntime() {
	}

	public static LambdaLogger getLogger() {
		return LOGGER;
	}
}
