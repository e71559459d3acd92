/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jsl.agent.call.Call;
import jsl.agent.fuzz.Recorder;
import jsl.agent.fuzz.Target;
import jsl.agent.json.Json;
import jsl.agent.json.JsonException;
import jsl.agent.protocol.Deployment;

/**
 * The input is a call for a handler of Lambda: the target, a line for each name and each value of
 * its headers, an empty line and the body. The events of both formats must be JSON that gives the
 * body back, and the query as the JDK decodes it. A body is also tried as a client's context.
 */
public final class FuzzHttpEvent implements Target {
	private final LambdaVariables variables = new LambdaVariables(new Deployment());

	@Override
	public String run(byte[] input) {
		String[] parts = Target.latin1(input).split("\n\n", 2);
		String[] head = parts[0].split("\n", 2);
		Call call = new Recorder().call;
		Map<?, ?> first;
		Map<?, ?> second;

		call.target = "/" + head[0];
		if (head.length > 1)
			call.headers = Target.latin1(head[1].replace('\n', '\0') + '\0');
		if (parts.length > 1)
			call.body = Target.latin1(parts[1]);
		first = event(call, Deployment.EVENT_HTTP_1_0);
		second = event(call, Deployment.EVENT_HTTP_2_0);
		Target.must(call.target.startsWith((String)second.get("rawPath")), "the path stays");
		return second.keySet() + " " + first.get("isBase64Encoded") +
			second.get("isBase64Encoded") + checkContext(call.body) +
			checkQuery((String)second.get("rawQueryString"), first);
	}

	private Map<?, ?> event(Call call, int format) {
		HttpEvent source = new HttpEvent(call, new LambdaContext(call, variables));
		Map<?, ?> event = (Map<?, ?>)Json.read(source.toJson(format));
		String text = event.get("body") != null ? (String)event.get("body") : "";
		byte[] body = (Boolean)event.get("isBase64Encoded") ? Base64.getDecoder().decode(text)
			: text.getBytes(StandardCharsets.UTF_8);

		Target.must(Arrays.equals(call.body, body), "the body stays");
		return event;
	}

	/** The JDK reads raw bytes and stray percent signs in another way. */
	private static String checkQuery(String query, Map<?, ?> event) {
		Map<String, List<String>> all = new HashMap<>();
		Object got = event.get("multiValueQueryStringParameters");

		if (!query.replaceAll("%\\p{XDigit}{2}", "").matches("[\\p{ASCII}&&[^%]]*"))
			return "raw";
		for (String pair : query.split("&")) {
			String[] parts = (pair.contains("=") ? pair : pair + "=").split("=", 2);

			if (!pair.isEmpty())
				all.computeIfAbsent(decode(parts[0]), name -> new ArrayList<>())
					.add(decode(parts[1]));
		}
		Target.must(all.equals(got != null ? got : Map.of()), "the query is " + all);
		return "query of " + Math.min(all.size(), 5);
	}

	private static String decode(String text) {
		return URLDecoder.decode(text, StandardCharsets.UTF_8);
	}

	/** The gateway passes only a JSON object on. */
	private static String checkContext(byte[] json) {
		LambdaClient context;

		try {
			if (!(Json.read(json) instanceof Map))
				return "";
		} catch (JsonException e) {
			return "";
		}
		context = new LambdaClient(Base64.getEncoder().encodeToString(json));
		return " " + (context.getClient() != null) + (context.getCustom() != null);
	}
}
