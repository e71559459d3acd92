/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.serialization.events.serializers;

import com.amazonaws.services.lambda.runtime.serialization.PojoSerializer;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import jsl.agent.json.Serializer;

/** Maps the events of S3. Spring's adapter creates one to write such an event. */
public class S3EventSerializer<T> implements PojoSerializer<T> {
	private PojoSerializer<T> typed;

	public S3EventSerializer() {
	}

	/** Name the class that fromJson() creates. */
	public S3EventSerializer<T> withClass(Class<T> type) {
		typed = new Serializer<>(type);
		return this;
	}

	/** @param loader is ignored: the class knows its own */
	public S3EventSerializer<T> withClassLoader(ClassLoader loader) {
		return this;
	}

	private PojoSerializer<T> typed() {
		return Objects.requireNonNull(typed, "call withClass() before fromJson()");
	}

	@Override
	public T fromJson(InputStream input) {
		return typed().fromJson(input);
	}

	@Override
	public T fromJson(String input) {
		return typed().fromJson(input);
	}

	@Override
	public void toJson(T value, OutputStream output) {
		new Serializer<>(Object.class).toJson(value, output);
	}
}
