/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

/** The facts about a call and its function. */
public interface Context {
	String getAwsRequestId();

	String getLogGroupName();

	String getLogStreamName();

	String getFunctionName();

	String getFunctionVersion();

	String getInvokedFunctionArn();

	/** May be null. */
	CognitoIdentity getIdentity();

	/** Null unless the client has sent one. */
	ClientContext getClientContext();

	/** Never negative. */
	int getRemainingTimeInMillis();

	int getMemoryLimitInMB();

	LambdaLogger getLogger();

	default String getTenantId() {
		return null;
	}

	default String getXrayTraceId() {
		return null;
	}
}
