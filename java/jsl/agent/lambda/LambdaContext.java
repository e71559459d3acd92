/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import com.amazonaws.services.lambda.runtime.ClientContext;
import com.amazonaws.services.lambda.runtime.CognitoIdentity;
import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.LambdaLogger;
import com.amazonaws.services.lambda.runtime.LambdaRuntime;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import jsl.agent.call.Call;
import jsl.agent.protocol.Deployment;

/**
 * The Context of one call. Its fields have the names of its getters, because handlers like to
 * log it with a library that reads fields.
 */
final class LambdaContext implements Context {
	private final String awsRequestId;
	private final String functionName;
	private final String functionVersion;
	private final String invokedFunctionArn;
	private final String logGroupName;
	private final String logStreamName;
	private final int memoryLimitInMB;
	private final transient long deadlineNs;
	private final transient Call call;

	LambdaContext(Call call, LambdaVariables variables) {
		Deployment deployment = variables.deployment;

		this.call = call;
		awsRequestId = call.requestId.length == 0 ? newId()
			: new String(call.requestId, StandardCharsets.ISO_8859_1);
		functionName = deployment.name;
		functionVersion = deployment.version;
		invokedFunctionArn = variables.arn;
		logGroupName = variables.logGroup;
		logStreamName = variables.logStream;
		memoryLimitInMB = deployment.memoryMb;
		deadlineNs = call.host.limitBeganNs() + TimeUnit.MILLISECONDS.toNanos(deployment.wallMs);
	}

	/** It need not be secret, and a SecureRandom is slow to start. */
	static String newId() {
		ThreadLocalRandom random = ThreadLocalRandom.current();

		return new UUID(random.nextLong(), random.nextLong()).toString();
	}

	@Override
	public String getAwsRequestId() {
		return awsRequestId;
	}

	@Override
	public String getLogGroupName() {
		return logGroupName;
	}

	@Override
	public String getLogStreamName() {
		return logStreamName;
	}

	@Override
	public String getFunctionName() {
		return functionName;
	}

	@Override
	public String getFunctionVersion() {
		return functionVersion;
	}

	@Override
	public String getInvokedFunctionArn() {
		return invokedFunctionArn;
	}

	@Override
	public CognitoIdentity getIdentity() {
		return null;
	}

	@Override
	public ClientContext getClientContext() {
		String header = invokeHeader("X-Amz-Client-Context");

		return header == null ? null : new LambdaClient(header);
	}

	@Override
	public String getTenantId() {
		return invokeHeader("X-Amz-Tenant-Id");
	}

	/** In a call through /fn/, the headers of the Invoke API have no special meaning. */
	private String invokeHeader(String name) {
		return call.isInvoke() ? call.header(name) : null;
	}

	@Override
	public int getRemainingTimeInMillis() {
		return (int)Math.max(TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime()), 0);
	}

	@Override
	public int getMemoryLimitInMB() {
		return memoryLimitInMB;
	}

	@Override
	public LambdaLogger getLogger() {
		return LambdaRuntime.getLogger();
	}
}
