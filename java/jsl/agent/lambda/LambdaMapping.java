/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import com.amazonaws.services.lambda.runtime.CustomPojoSerializer;
import java.io.ByteArrayInputStream;
import java.util.Iterator;
import java.util.ServiceLoader;
import jsl.agent.handler.NoHandler;
import jsl.agent.json.Buffer;
import jsl.agent.json.JavaType;
import jsl.agent.json.Json;

/**
 * Maps a payload to the parameter, and the result to JSON. The function's CustomPojoSerializer
 * does that if it has one. Failures have the class and the message that Lambda gives them.
 */
final class LambdaMapping {
	private static final byte[] EMPTY_OBJECT = {'{', '}'};

	private final CustomPojoSerializer custom; /* may be null */

	LambdaMapping(ClassLoader loader) throws NoHandler {
		Iterator<CustomPojoSerializer> all =
			ServiceLoader.load(CustomPojoSerializer.class, loader).iterator();

		custom = all.hasNext() ? all.next() : null;
		if (all.hasNext())
			throw NoHandler.twoSerializers(custom.getClass().getName(),
				all.next().getClass().getName());
	}

	/** An empty payload, such as that of a GET, means an empty object. */
	Object read(byte[] payload, JavaType type) {
		byte[] text = payload.length == 0 ? EMPTY_OBJECT : payload;

		try {
			return custom == null ? Json.read(text, type)
				: custom.fromJson(new ByteArrayInputStream(text), type.reflected());
		} catch (RuntimeException e) {
			throw new RuntimeException("An error occurred during JSON parsing", e);
		}
	}

	boolean canRead(byte[] payload, JavaType type) {
		try {
			read(payload, type);
			return true;
		} catch (RuntimeException e) {
			return false;
		}
	}

	void write(Buffer to, Object result, JavaType type) {
		try {
			if (custom == null)
				Json.write(to, result, type);
			else
				custom.toJson(result, to, type.reflected());
		} catch (RuntimeException e) {
			throw new RuntimeException("An error occurred during JSON serialization of response",
				e);
		}
	}
}
