/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.http.Answer;
import jsl.agent.json.Buffer;
import jsl.agent.json.Json;
import jsl.agent.json.JsonException;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;

/**
 * The result of a handler that got an HTTP event. An object with a statusCode describes the
 * answer, with the members of either format. Other JSON is itself the body.
 */
final class HttpResult {
	private static final int STATUS_MIN = 200;
	private static final int STATUS_MAX = 599;

	private final Map<?, ?> members;
	private final int format; /* of the event */
	private final Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

	/** The result cannot become an answer. */
	private static final class Malformed extends Exception {
		private static final long serialVersionUID = 1;

		Malformed(String defect) {
			super("The handler's result " + defect);
		}
	}

	private HttpResult(Map<?, ?> members, int format) {
		this.members = members;
		this.format = format;
	}

	/** End @call as @result describes. Returns false if @result is itself the body. */
	static boolean answer(Call call, Buffer result, int format) throws IOException {
		try {
			Object value = result.length() == 0 ? null : parse(result);

			if (!(value instanceof Map) || ((Map<?, ?>)value).get("statusCode") == null)
				return false;
			new HttpResult((Map<?, ?>)value, format).send(new Answer(call));
		} catch (Malformed e) {
			call.fail(new Failure(Frame.RUN_NO_ANSWER, e.getMessage()));
		}
		return true;
	}

	private static Object parse(Buffer result) throws Malformed {
		try {
			return Json.read(result.toArray());
		} catch (JsonException e) {
			throw new Malformed("is not JSON, which the answer to an HTTP event must be");
		}
	}

	private void send(Answer answer) throws Malformed, IOException {
		int status = status();
		byte[] body = body();

		addHeaders("multiValueHeaders");
		addHeaders("headers");
		addHeader("Set-Cookie", members.get("cookies"));
		if (body.length > 0)
			headers.putIfAbsent("Content-Type", List.of("application/json"));
		answer.begin(status, headers, body.length);
		if (!answer.isClosed()) /* HEAD and some statuses have no body */
			answer.write(body);
		answer.close();
	}

	/** A class whose status is an int gives 0 if the handler forgets to set it. */
	private int status() throws Malformed {
		try {
			int status = Integer.parseInt(Json.textOf(members.get("statusCode")));

			if (status >= STATUS_MIN && status <= STATUS_MAX)
				return status;
			throw new Malformed("has the statusCode " + status + ". Set one from " + STATUS_MIN +
				" to " + STATUS_MAX);
		} catch (NumberFormatException e) {
			throw new Malformed("has a statusCode that is not a whole number");
		}
	}

	private byte[] body() throws Malformed {
		String body = Json.textOf(members.get("body"));

		if (body == null)
			return Call.EMPTY;
		if (!isBase64())
			return body.getBytes(StandardCharsets.UTF_8);
		try {
			return Base64.getDecoder().decode(body.replace("\r", "").replace("\n", ""));
		} catch (IllegalArgumentException e) {
			throw new Malformed("has isBase64Encoded, but its body is not base64");
		}
	}

	/** A REST API also accepts the property name that the getter isBase64Encoded() produces. */
	private boolean isBase64() {
		return isTrue("isBase64Encoded") ||
			format == Deployment.EVENT_HTTP_1_0 && isTrue("base64Encoded");
	}

	private boolean isTrue(String member) {
		return Boolean.parseBoolean(Json.textOf(members.get(member)));
	}

	private void addHeaders(String member) throws Malformed {
		Object all = members.get(member);

		if (all == null)
			return;
		if (!(all instanceof Map))
			throw new Malformed("has " + member + " that are not an object");
		for (Map.Entry<?, ?> header : ((Map<?, ?>)all).entrySet())
			addHeader((String)header.getKey(), header.getValue());
	}

	/** @param given one value or a list; those that an earlier member had are left out */
	private void addHeader(String name, Object given) {
		List<String> earlier = headers.getOrDefault(name, List.of());
		List<String> values = new ArrayList<>(earlier);

		for (Object value : given instanceof List ? (List<?>)given : Collections.singleton(given))
			if (value != null && !earlier.contains(Json.textOf(value)))
				values.add(Json.textOf(value));
		if (!values.isEmpty())
			headers.put(name, values);
	}
}
