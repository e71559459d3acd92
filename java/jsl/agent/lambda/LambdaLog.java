/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import com.amazonaws.services.lambda.runtime.LambdaLogger;
import com.amazonaws.services.lambda.runtime.logging.LogLevel;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Lambda's logger. It adds no newline, but in an instance each message ends its line of the log,
 * as it is a record of its own on Lambda.
 */
public final class LambdaLog implements LambdaLogger {
	private static final String LEVEL_VARIABLE = "AWS_LAMBDA_LOG_LEVEL";

	private final PrintStream out;
	private final LogLevel threshold;

	public LambdaLog(PrintStream out) {
		this.out = out;
		threshold = thresholdOf(System.getenv(LEVEL_VARIABLE));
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

	@Override
	public void log(String message) {
		log(String.valueOf(message).getBytes(StandardCharsets.UTF_8));
	}

	@Override
	public void log(byte[] message) {
		out.write(message, 0, message.length);
		out.flush();
	}

	@Override
	public void log(String message, LogLevel level) {
		if (isEnabled(level))
			log(level == LogLevel.UNDEFINED ? message : "[" + level + "] " + message);
	}

	/** Logging libraries pass records that they have already formatted, often as JSON. */
	@Override
	public void log(byte[] message, LogLevel level) {
		if (isEnabled(level))
			log(message);
	}
}
