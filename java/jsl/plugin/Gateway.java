/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * Sends requests, all of which are safe to repeat. If the first one fails, the address is probably
 * wrong, so only later requests are retried. Redirects are not followed, because they would take
 * the credential elsewhere.
 */
final class Gateway {
	private static final Duration TIMEOUT = Duration.ofSeconds(30);
	private static final int RETRIES = 30; /* one each second */

	/** Is called each second while a response is pending. */
	interface Waiter {
		void waiting() throws Failure, InterruptedException;
	}

	static final class Response {
		final int status;
		final Value body;

		Response(int status, byte[] body) {
			this.status = status;
			this.body = Value.parse(body);
		}
	}

	final Target target;
	private final Output out;
	private final HttpClient client;
	private boolean wasReached;

	Gateway(Target target, Output out) throws Failure {
		this.target = target;
		this.out = out;
		client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
			.connectTimeout(TIMEOUT).sslContext(target.tls()).build();
		if (target.sendsTokenUnencrypted())
			out.warn(target.url + " is not HTTPS, so the credential is sent unencrypted");
	}

	static String escape(String text) {
		return URLEncoder.encode(text, StandardCharsets.UTF_8);
	}

	HttpRequest.Builder request(String path) {
		return longRequest(path).timeout(TIMEOUT);
	}

	/** A request without a timeout. */
	HttpRequest.Builder longRequest(String path) {
		HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target.url + path))
			.header("Accept", "application/json");

		if (target.token.isSet())
			request.header("Authorization", "Bearer " + target.token.value);
		return request;
	}

	Response send(HttpRequest.Builder request) throws Failure, InterruptedException {
		return send(request, () -> { });
	}

	Response send(HttpRequest.Builder request, Waiter waiter) throws Failure, InterruptedException {
		for (int failures = 0;; failures++) {
			boolean mayRetry = wasReached && failures < RETRIES;

			try {
				Response response = sendOnce(request, waiter);

				wasReached = true;
				if (!mayRetry || !isTemporary(response))
					return response;
			} catch (ExecutionException e) {
				if (!mayRetry)
					throw new Failure(target.url + ": " + explain(e.getCause()));
			}
			if (failures == 0)
				out.warn(target.url + ": the gateway is unavailable; trying again");
			TimeUnit.SECONDS.sleep(1);
		}
	}

	/** Returns null if the request fails. */
	Value tryGet(String path) throws Failure, InterruptedException {
		try {
			Response response = sendOnce(request(path), () -> { });

			return response.status == 200 ? response.body : null;
		} catch (ExecutionException e) {
			return null;
		}
	}

	private Response sendOnce(HttpRequest.Builder request, Waiter waiter)
			throws ExecutionException, Failure, InterruptedException {
		Future<HttpResponse<byte[]>> pending =
			client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());

		while (true) {
			try {
				HttpResponse<byte[]> response = pending.get(1, TimeUnit.SECONDS);

				return new Response(response.statusCode(), response.body());
			} catch (TimeoutException e) {
				waiter.waiting();
			}
		}
	}

	/** A full store or a missing worker does not pass within seconds. */
	private static boolean isTemporary(Response response) {
		String code = response.body.text("code");

		return response.status >= 502 && response.status <= 504 &&
			(code.isEmpty() || code.equals("no_leader"));
	}

	private static boolean isCausedBy(Throwable error, Class<?> type) {
		return error != null && (type.isInstance(error) || isCausedBy(error.getCause(), type));
	}

	private String explain(Throwable error) {
		String selects = target.gateway.place + " selects another";

		if (isCausedBy(error, UnresolvedAddressException.class))
			return "could not resolve the host (" + selects + ")";
		if (error instanceof ConnectException || error instanceof HttpConnectTimeoutException)
			return "could not connect (is the gateway running? " + selects + ")";
		if (isCausedBy(error, CertificateException.class))
			return "the certificate is not valid: " + error.getMessage() +
				" (for a private certificate authority, name its file in " +
				target.cacert.place + ")";
		if (isCausedBy(error, SSLException.class))
			return "TLS has failed: " + error.getMessage() + " (does the gateway serve HTTPS?)";
		return "the connection is lost: " + error.getMessage() +
			(wasReached || target.isHttps() ? "" : " (does the gateway need https://?)");
	}

	/** The error for a @response that the caller did not expect. */
	Failure refusal(Response response, String subject) {
		String code = response.body.text("code");
		String detail = response.body.text("detail");

		if (response.status == 401)
			return new Failure(target.url + ": " + (target.token.isSet()
				? "the token in " + target.token.place + " is not valid"
				: "the gateway needs an API key; set " + target.token.place));
		if (!code.isEmpty())
			return new Failure(subject + ": " + detail + " (" + code + ")");
		if (response.status / 100 == 3)
			return new Failure(target.url + ": the server redirects; put the final URL, usually " +
				"with https://, into " + target.gateway.place);
		return new Failure(target.url + ": the server answered " + response.status +
			(response.status >= 500 ? "" : ": it is no gateway, or one that is older than 0.6"));
	}
}
