/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.serialization.events;

import com.amazonaws.services.lambda.runtime.serialization.PojoSerializer;
import jsl.agent.json.Json;
import jsl.agent.json.Serializer;

/** The runtime's mapping of AWS's event classes, for frameworks that read streams. */
public final class LambdaEventSerializers {
	private LambdaEventSerializers() {
	}

	public static boolean isLambdaSupportedEvent(String className) {
		return Json.isEvent(className);
	}

	/** @param loader is ignored: the class knows its own */
	public static <T> PojoSerializer<T> serializerFor(Class<T> type, ClassLoader loader) {
		return new Serializer<>(type);
	}
}
