/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.nio.ByteBuffer;
import java.util.Base64;
import jsl.agent.json.JsonReader.Kind;

/** A byte[] or a ByteBuffer in base64. An array of numbers is read too. */
final class BytesCodec extends ScalarCodec {
	private final Codec numbers = new SequenceCodec(JavaType.of(byte[].class));

	BytesCodec(JavaType type) {
		super(type);
	}

	private Object typed(byte[] bytes) {
		return type.raw == byte[].class ? bytes : ByteBuffer.wrap(bytes);
	}

	@Override
	boolean readsArrays() {
		return true;
	}

	@Override
	Object read(JsonReader in, Kind kind) {
		return kind == Kind.STRING ? super.read(in, kind) : typed((byte[])numbers.read(in, kind));
	}

	@Override
	Object parse(String text, Kind kind) {
		return typed(Base64.getDecoder()
			.decode(text.replace("\n", "").replace("\r", "").replace(" ", "")));
	}

	@Override
	void write(JsonWriter out, Object value) {
		byte[] bytes;

		if (value instanceof ByteBuffer) {
			bytes = new byte[((ByteBuffer)value).remaining()];
			((ByteBuffer)value).duplicate().get(bytes);
		} else {
			bytes = (byte[])value;
		}
		out.string(Base64.getEncoder().encodeToString(bytes));
	}
}
