/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

import java.nio.charset.StandardCharsets;

/** Reads and adapts the headers of a response, which have the form name NUL value NUL. */
final class ResponseHeaders {
	private ResponseHeaders() {
	}

	/** Small responses come here too, so this creates no strings. */
	static boolean isEventStream(byte[] pairs) {
		for (int name = 0, value, end; name < pairs.length; name = end + 1) {
			value = Ascii.find(pairs, name, pairs.length, 0) + 1;
			end = Ascii.find(pairs, value, pairs.length, 0);
			if (Ascii.is(pairs, name, value - 1, "content-type")) {
				int from = Ascii.skipBlanks(pairs, value, end);
				int to = Ascii.dropBlanks(pairs, from, Ascii.find(pairs, from, end, ';'));

				return Ascii.is(pairs, from, to, "text/event-stream");
			}
		}
		return false;
	}

	/** A copy with exactly one Content-Length if @length is known, and with none otherwise. */
	static byte[] withLength(byte[] pairs, long length) {
		String[] fields = Call.fields(pairs);
		StringBuilder copy = new StringBuilder();

		for (int i = 0; i + 1 < fields.length; i += 2)
			if (!fields[i].equalsIgnoreCase("Content-Length"))
				copy.append(fields[i]).append('\0').append(fields[i + 1]).append('\0');
		if (length != Call.UNKNOWN_LENGTH)
			copy.append("Content-Length\0").append(length).append('\0');
		return copy.toString().getBytes(StandardCharsets.ISO_8859_1);
	}
}
