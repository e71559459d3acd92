/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import jsl.agent.call.Call;
import jsl.agent.http.StreamedBody;

/** Collects a streamed request body for a handler that needs all of its payload at once. */
final class Payload {
	private static final int TOO_LARGE = 413;
	/** A gateway may buffer a body of this size, so streaming must not lower the limit. */
	private static final int LIMIT_MIN = 8 << 20;
	private static final int LIMIT_MAX = 256 << 20;
	/** An event holds several copies of the body, as base64, as JSON and as a string. */
	private static final int HEAP_DIVISOR = 16;

	private Payload() {
	}

	/** Read the upload into the body of @call. Returns false after refusing it as too large. */
	static boolean collect(Call call) throws IOException {
		int limit = (int)Math.max(LIMIT_MIN,
			Math.min(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR, LIMIT_MAX));
		InputStream in = new StreamedBody(call.upload);

		if (call.upload.length <= limit) {
			call.body = in.readNBytes(limit);
			if (in.read() < 0)
				return true;
		}
		refuse(call, limit);
		return false;
	}

	private static void refuse(Call call, int limit) {
		byte[] headers = "Content-Type\0text/plain\0".getBytes(StandardCharsets.UTF_8);
		byte[] body = ("The request body exceeds the " + (limit >> 20) + " MB that this Lambda " +
			"handler can receive as an event. " +
			(limit < LIMIT_MAX ? "Raise --memory-mb, or use" : "Use") +
			" an HttpHandler or a server.\n").getBytes(StandardCharsets.UTF_8);

		call.answer(TOO_LARGE, headers, body, body.length);
	}
}
