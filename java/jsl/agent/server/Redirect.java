/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.nio.charset.StandardCharsets;
import jsl.agent.call.Call;

/**
 * Most servers ignore X-Forwarded-Prefix and -Proto, and take themselves for the root of a host
 * without TLS. Their redirects would leave the function, so this class corrects Location.
 */
final class Redirect {
	/** A server that names such a path knows where it runs. */
	private static final String FUNCTIONS = "/fn/";

	private Redirect() {
	}

	/** The @headers of the answer to @call, with the Location that its client needs. */
	static byte[] adapt(Call call, byte[] headers) {
		String[] fields = Call.fields(headers);

		for (int i = 0; i + 1 < fields.length; i += 2)
			if (fields[i].equalsIgnoreCase("Location"))
				fields[i + 1] = adapt(call.fields(), fields[i + 1]);
		return String.join("\0", fields).getBytes(StandardCharsets.ISO_8859_1);
	}

	private static String adapt(String[] request, String location) {
		String prefix = Call.header(request, "X-Forwarded-Prefix");
		String scheme = Call.header(request, "X-Forwarded-Proto");
		String host = "://" + Call.header(request, "Host");

		if (prefix == null || scheme == null)
			return location;
		if (location.startsWith("/") && !location.startsWith("//"))
			return below(prefix, location);
		for (String origin : new String[] {"http" + host, scheme + host})
			if (location.regionMatches(true, 0, origin + "/", 0, origin.length() + 1))
				return scheme + host + below(prefix, location.substring(origin.length()));
		return location;
	}

	private static String below(String prefix, String path) {
		// A reverse proxy may serve the whole gateway below a path of its own.
		String gateway = prefix.substring(0, Math.max(prefix.indexOf(FUNCTIONS), 0));

		if (path.startsWith(gateway + FUNCTIONS) || path.startsWith(prefix + "/"))
			return path;
		return (path.startsWith(FUNCTIONS) ? gateway : prefix) + path;
	}
}
