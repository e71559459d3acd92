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
	private final PrintStream out;

	public LambdaLog(PrintStream out) {
		this.out = out;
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
		log(level == LogLevel.UNDEFINED ? message : "[" + level + "] " + message);
	}

	@Override
	public void log(byte[] message, LogLevel level) {
		log(new String(message, StandardCharsets.UTF_8), level);
	}
}
