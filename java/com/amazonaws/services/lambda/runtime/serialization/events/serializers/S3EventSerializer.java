/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.serialization.events.serializers;

import com.amazonaws.services.lambda.runtime.serialization.PojoSerializer;
import java.io.InputStream;
import java.io.OutputStream;
import jsl.agent.json.Serializer;

/** Maps the events of S3. Spring's adapter creates one to write such an event. */
public class S3EventSerializer<T> implements PojoSerializer<T> {
	private static final String USUAL = "com.amazonaws.services.lambda.runtime.events.S3Event";

	private PojoSerializer<T> typed; /* null: for the usual class */

	public S3EventSerializer() {
	}

	/** Name the class that fromJson() creates in place of S3Event. */
	public S3EventSerializer<T> withClass(Class<T> type) {
		typed = new Serializer<>(type);
		return this;
	}

	/** @param loader is ignored: a function has only one */
	public S3EventSerializer<T> withClassLoader(ClassLoader loader) {
		return this;
	}

	@SuppressWarnings("unchecked")
	private PojoSerializer<T> typed() {
		try {
			return typed != null ? typed : new Serializer<>((Class<T>)Class.forName(USUAL));
		} catch (ClassNotFoundException e) {
			throw new TypeNotPresentException(USUAL, e);
		}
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
