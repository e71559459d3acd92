/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.time.LocalDate;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import jsl.agent.files.Archive;
import jsl.agent.protocol.Deployment;

/** The variables that Lambda gives to a function, and the names that are made up for them. */
public final class LambdaVariables {
	final Deployment deployment;
	final String arn;
	final String logGroup;
	final String logStream; /* differs for each instance */

	public LambdaVariables(Deployment deployment) {
		LocalDate today = LocalDate.ofEpochDay(
			TimeUnit.MILLISECONDS.toDays(System.currentTimeMillis()));

		this.deployment = deployment;
		arn = "arn:aws:lambda:" + Deployment.REGION + ":" + Deployment.ACCOUNT + ":function:" +
			deployment.name;
		logGroup = "/aws/lambda/" + deployment.name;
		logStream = today.toString().replace('-', '/') + "/[" + deployment.version + "]" +
			LambdaContext.newId().replace("-", "");
	}

	/** AWS_LAMBDA_RUNTIME_API is absent, because frameworks would try to connect to it. */
	public Map<String, String> all(String handler) {
		Map<String, String> all = new HashMap<>();

		all.put("_HANDLER", handler);
		all.put("AWS_EXECUTION_ENV", "AWS_Lambda_java" + Runtime.version().feature());
		all.put("AWS_LAMBDA_FUNCTION_MEMORY_SIZE", String.valueOf(deployment.memoryMb));
		all.put("AWS_LAMBDA_FUNCTION_NAME", deployment.name);
		all.put("AWS_LAMBDA_FUNCTION_VERSION", deployment.version);
		all.put("AWS_LAMBDA_INITIALIZATION_TYPE", "on-demand");
		all.put("AWS_LAMBDA_LOG_GROUP_NAME", logGroup);
		all.put("AWS_LAMBDA_LOG_STREAM_NAME", logStream);
		all.put("LAMBDA_TASK_ROOT", Archive.taskRoot());
		all.put("LANG", "en_US.UTF-8");
		all.put("AWS_REGION", region("AWS_REGION", "AWS_DEFAULT_REGION"));
		all.put("AWS_DEFAULT_REGION", region("AWS_DEFAULT_REGION", "AWS_REGION"));
		if (deployment.concurrency > 1)
			all.put("AWS_LAMBDA_MAX_CONCURRENCY", String.valueOf(deployment.concurrency));
		return all;
	}

	/** A function may set either variable, but a library often reads only one of them. */
	private static String region(String variable, String fallback) {
		Map<String, String> own = System.getenv();

		return own.getOrDefault(variable, own.getOrDefault(fallback, Deployment.REGION));
	}
}
