/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import com.amazonaws.services.lambda.runtime.serialization.PojoSerializer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The mapping of one class, behind the interface that frameworks expect from the runtime. */
public final class Serializer<T> implements PojoSerializer<T> {
	private final JavaType type;

	public Serializer(Class<T> raw) {
		type = JavaType.of(raw);
	}

	@SuppressWarnings("unchecked")
	private T read(byte[] text) {
		return (T)Json.read(text, type);
	}

	@Override
	public T fromJson(InputStream input) {
		try {
			return read(input.readAllBytes());
		} catch (IOException e) {
			throw new UncheckedIOException(e);
		}
	}

	@Override
	public T fromJson(String input) {
		return read(input.getBytes(StandardCharsets.UTF_8));
	}

	@Override
	public void toJson(T value, OutputStream output) {
		Buffer text = new Buffer(Buffer.ANY_LENGTH);

		Json.write(text, value, type);
		try {
			output.write(text.bytes(), 0, text.length());
		} catch (IOException e) {
			throw new UncheckedIOException(e);
		}
	}
}
