/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import jsl.agent.call.Call;
import jsl.agent.json.Buffer;
import jsl.agent.json.JsonWriter;
import jsl.agent.protocol.Deployment;

/**
 * A call as the JSON that AWS makes of an HTTP request. Format 1.0 is that of a REST API with
 * the routes / and /{proxy+}; format 2.0 is that of a function URL.
 */
final class HttpEvent {
	private static final String STAGE = "$default";
	private static final String PROTOCOL = "HTTP/1.1";
	private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";

	private final Call call;
	private final LambdaContext context;
	private final String[] fields; /* of the headers: name, value, ... */
	private final String path;
	private final String query;
	private final long nowMs = System.currentTimeMillis();
	private final Buffer text = new Buffer(Buffer.ANY_LENGTH);
	private final JsonWriter out = new JsonWriter(text);

	HttpEvent(Call call, LambdaContext context) {
		int mark = call.target.indexOf('?');

		this.call = call;
		this.context = context;
		fields = call.fields();
		path = mark < 0 ? call.target : call.target.substring(0, mark);
		query = mark < 0 ? "" : call.target.substring(mark + 1);
	}

	/**
	 * The format that the class of a parameter names, or else @chosen. The package does not
	 * count, so a single source file can declare the class itself.
	 *
	 * @param parameter may be null
	 */
	static int formatFor(Class<?> parameter, int chosen) {
		if (parameter == null)
			return chosen;
		switch (parameter.getSimpleName()) {
		case "APIGatewayProxyRequestEvent":
		case "AwsProxyRequest":
			return Deployment.EVENT_HTTP_1_0;
		case "APIGatewayV2HTTPEvent":
		case "HttpApiV2ProxyRequest":
			return Deployment.EVENT_HTTP_2_0;
		default:
			return formatFor(parameter.getSuperclass(), chosen);
		}
	}

	byte[] toJson(int format) {
		out.begin('{');
		if (format == Deployment.EVENT_HTTP_1_0)
			writeFirst();
		else
			writeSecond();
		out.end('}');
		return text.toArray();
	}

	/** Format 1.0 has null for each missing part. Its body is text whenever that is possible. */
	private void writeFirst() {
		Map<String, List<String>> headers = headers(false);
		Map<String, List<String>> parameters = parameters();
		boolean isRoot = path.equals("/");
		String resource = isRoot ? "/" : "/{proxy+}";

		out.member("resource", resource).member("path", path).member("httpMethod", call.method);
		out.member("headers", single(headers, false)).member("multiValueHeaders", headers);
		out.name("queryStringParameters").value(single(parameters, false));
		out.name("multiValueQueryStringParameters").value(parameters.isEmpty() ? null : parameters);
		out.name("pathParameters").value(isRoot ? null : Map.of("proxy", path.substring(1)));
		out.name("stageVariables").value(null);
		beginRequestContext();
		out.member("resourceId", isRoot ? "root" : "proxy").member("resourcePath", resource);
		out.member("httpMethod", call.method).member("path", path).member("protocol", PROTOCOL);
		out.member("requestTime", time()).member("requestTimeEpoch", nowMs);
		out.name("identity").begin('{');
		endRequestContext();
		if (call.body.length == 0)
			out.name("body").value(null);
		writeBody(true);
	}

	/** Format 2.0 leaves missing parts out. */
	private void writeSecond() {
		Map<String, List<String>> headers = headers(true);

		out.member("version", "2.0").member("routeKey", STAGE);
		out.member("rawPath", path).member("rawQueryString", query);
		out.member("cookies", cookies(headers.get("cookie")));
		out.member("headers", single(headers, true));
		out.member("queryStringParameters", single(parameters(), true));
		beginRequestContext();
		out.member("routeKey", STAGE).member("time", time()).member("timeEpoch", nowMs);
		out.name("http").begin('{');
		out.member("method", call.method).member("path", decoded(path));
		out.member("protocol", PROTOCOL);
		endRequestContext();
		writeBody(isText(header("Content-Type")));
	}

	private void beginRequestContext() {
		String host = header("Host");
		int dot = host.indexOf('.');

		out.name("requestContext").begin('{');
		out.member("accountId", Deployment.ACCOUNT).member("apiId", context.getFunctionName());
		out.member("domainName", host);
		out.member("domainPrefix", dot < 0 ? host : host.substring(0, dot));
		out.member("requestId", context.getAwsRequestId()).member("stage", STAGE);
	}

	/** In both formats, the context ends with an object about the client. */
	private void endRequestContext() {
		String addresses = header("X-Forwarded-For");

		out.member("sourceIp", addresses.substring(addresses.lastIndexOf(',') + 1).trim());
		out.member("userAgent", header("User-Agent")).end('}');
		out.end('}');
	}

	/** Bytes that are not UTF-8 go in base64, even with a type of text. */
	private void writeBody(boolean mayBeText) {
		String body = mayBeText ? new String(call.body, StandardCharsets.UTF_8) : null;
		boolean isBinary = call.body.length > 0 && (body == null || body.indexOf('\ufffd') >= 0 &&
			!Arrays.equals(body.getBytes(StandardCharsets.UTF_8), call.body));

		if (call.body.length > 0)
			out.member("body", isBinary ? Base64.getEncoder().encodeToString(call.body) : body);
		out.member("isBase64Encoded", isBinary);
	}

	private static boolean isText(String contentType) {
		String type = contentType.split(";", 2)[0].trim().toLowerCase(Locale.ROOT);

		return type.startsWith("text/") || type.endsWith("/json") || type.endsWith("+json") ||
			type.endsWith("/xml") || type.endsWith("+xml") || type.endsWith("/javascript");
	}

	private String header(String name) {
		String value = Call.header(fields, name);

		return value == null ? "" : value;
	}

	private static void add(Map<String, List<String>> all, String name, String value) {
		all.putIfAbsent(name, new ArrayList<>());
		all.get(name).add(value);
	}

	private Map<String, List<String>> headers(boolean inLowerCase) {
		Map<String, List<String>> headers = new LinkedHashMap<>();

		for (int i = 0; i + 1 < fields.length; i += 2)
			add(headers, inLowerCase ? fields[i].toLowerCase(Locale.ROOT) : fields[i],
				fields[i + 1]);
		return headers;
	}

	private Map<String, List<String>> parameters() {
		Map<String, List<String>> parameters = new LinkedHashMap<>();

		for (String pair : query.replace('+', ' ').split("&")) {
			String[] parts = pair.split("=", 2);

			if (!pair.isEmpty())
				add(parameters, decoded(parts[0]), parts.length > 1 ? decoded(parts[1]) : "");
		}
		return parameters;
	}

	/** One value for each name: all of them with commas, or the last. Null if there is no name. */
	private static Map<String, String> single(Map<String, List<String>> all, boolean joins) {
		Map<String, String> single = new LinkedHashMap<>();

		for (Map.Entry<String, List<String>> entry : all.entrySet()) {
			List<String> values = entry.getValue();

			single.put(entry.getKey(), joins && values.size() > 1 ? String.join(",", values)
				: values.get(values.size() - 1));
		}
		return single.isEmpty() ? null : single;
	}

	private static List<String> cookies(List<String> headers) {
		List<String> cookies = new ArrayList<>();

		if (headers == null)
			return null;
		for (String cookie : String.join(";", headers).split(";"))
			if (!cookie.isBlank())
				cookies.add(cookie.trim());
		return cookies;
	}

	/** Decode the escapes of a URL as UTF-8. A percent sign without two digits stays. */
	private static String decoded(String raw) {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream(raw.length());

		for (int i = 0; i < raw.length(); i++) {
			int escaped = raw.charAt(i) != '%' || i + 2 >= raw.length() ? -1
				: Character.digit(raw.charAt(i + 1), 16) << 4 |
					Character.digit(raw.charAt(i + 2), 16);

			bytes.write(escaped < 0 ? raw.charAt(i) : escaped);
			if (escaped >= 0)
				i += 2;
		}
		return bytes.toString(StandardCharsets.UTF_8);
	}

	/** As 26/Dec/2026:05:00:00 +0000. A formatter of the JDK would delay the first call. */
	private String time() {
		LocalDateTime now = LocalDateTime.ofEpochSecond(nowMs / 1000, 0, ZoneOffset.UTC);
		int month = 3 * now.getMonth().ordinal();

		return twoDigits(now.getDayOfMonth()) + "/" + MONTHS.substring(month, month + 3) + "/" +
			now.getYear() + ":" + twoDigits(now.getHour()) + ":" + twoDigits(now.getMinute()) +
			":" + twoDigits(now.getSecond()) + " +0000";
	}

	private static String twoDigits(int number) {
		return (number < 10 ? "0" : "") + number;
	}
}
