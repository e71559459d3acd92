// SPDX-License-Identifier: BSD-2-Clause
package app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.logging.log4j.LogManager;
import org.slf4j.LoggerFactory;

/** Each library writes to the console and to a locked file, whose content is returned. */
class Logging {
	static String withLog4j(String message) throws IOException {
		LogManager.getLogger(Logging.class).info(message);
		return Files.readString(Path.of("logs/log4j.log"));
	}

	static String withLogback(String message) throws IOException {
		LoggerFactory.getLogger(Logging.class).info(message);
		return Files.readString(Path.of("logs/logback.log"));
	}
}
