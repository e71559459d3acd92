/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/** Gives the id of each request to the log4j of a function, for %X{AWSRequestId}. */
final class Log4j {
	private static final List<Method> PUTS = new ArrayList<>();

	static {
		find("org.apache.logging.log4j.ThreadContext", String.class);
		find("org.apache.log4j.MDC", Object.class);
	}

	private Log4j() {
	}

	private static void find(String name, Class<?> value) {
		try {
			PUTS.add(Class.forName(name, false, ClassLoader.getSystemClassLoader())
				.getMethod("put", String.class, value));
		} catch (ReflectiveOperationException | LinkageError e) {
			/* the function has the other version */
		}
	}

	static void begin(String requestId) throws ReflectiveOperationException {
		for (Method put : PUTS)
			put.invoke(null, "AWSRequestId", requestId);
	}
}
