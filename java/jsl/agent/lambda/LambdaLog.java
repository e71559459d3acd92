/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.LambdaLogger;
import com.amazonaws.services.lambda.runtime.logging.LogLevel;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import jsl.agent.json.Buffer;
import jsl.agent.json.JsonWriter;

/**
 * Lambda's logger. It adds no newline to plain text, but in an instance each message ends its line
 * of the log, as it is a record of its own on Lambda.
 */
public final class LambdaLog implements LambdaLogger {
	private static final String LEVEL_VARIABLE = "AWS_LAMBDA_LOG_LEVEL";
	private static final ThreadLocal<Context> CONTEXT = new ThreadLocal<>();

	private final PrintStream out;
	private final boolean writesJson = wantsJson();
	private final LogLevel threshold;

	public LambdaLog(PrintStream out) {
		this.out = out;
		threshold = thresholdOf(System.getenv(LEVEL_VARIABLE));
	}

	static boolean wantsJson() {
		return "JSON".equalsIgnoreCase(System.getenv("AWS_LAMBDA_LOG_FORMAT"));
	}

	/** Set the call that the JSON records of this thread name; null for no call. */
	static void setContext(Context context) {
		CONTEXT.set(context);
	}

	/** Changing a variable skips the startup check, so a misspelt level must not fail calls. */
	private LogLevel thresholdOf(String name) {
		try {
			return name == null ? LogLevel.UNDEFINED : LogLevel.fromString(name);
		} catch (IllegalArgumentException e) {
			log("jsl: " + LEVEL_VARIABLE + "=" + name + " is ignored. Set it to TRACE, DEBUG, " +
				"INFO, WARN, ERROR or FATAL\n");
			return LogLevel.UNDEFINED;
		}
	}

	private boolean isEnabled(LogLevel level) {
		return level == LogLevel.UNDEFINED || level.compareTo(threshold) >= 0;
	}

	private static byte[] asText(String message, LogLevel level) {
		return (level == LogLevel.UNDEFINED ? String.valueOf(message)
			: "[" + level + "] " + message).getBytes(StandardCharsets.UTF_8);
	}

	private static byte[] asJson(String message, LogLevel level) {
		Context context = CONTEXT.get();
		Buffer line = new Buffer(Buffer.ANY_LENGTH);
		JsonWriter json = new JsonWriter(line);

		json.begin('{');
		json.member("timestamp", Instant.ofEpochMilli(System.currentTimeMillis()).toString());
		json.member("message", message).member("level", level.name());
		if (context != null) {
			json.member("AWSRequestId", context.getAwsRequestId());
			json.member("tenantId", context.getTenantId());
		}
		json.end('}');
		line.write('\n');
		return line.toArray();
	}

	@Override
	public void log(String message) {
		log(message, LogLevel.UNDEFINED);
	}

	@Override
	public void log(byte[] message) {
		out.write(message, 0, message.length);
		out.flush();
	}

	@Override
	public void log(String message, LogLevel level) {
		if (isEnabled(level))
			log(writesJson ? asJson(message, level) : asText(message, level));
	}

	/** Logging libraries pass records that they have already formatted, often as JSON. */
	@Override
	public void log(byte[] message, LogLevel level) {
		if (isEnabled(level))
			log(message);
	}
}
