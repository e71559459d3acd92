/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

/** AWS's appender for log4j sets this flag to get the id of each request. */
public final class LambdaRuntimeInternal {
	private static volatile boolean usesLog4j;

	private LambdaRuntimeInternal() {
	}

	public static void setUseLog4jAppender(boolean uses) {
		usesLog4j = uses;
	}

	public static boolean getUseLog4jAppender() {
		return usesLog4j;
	}
}
