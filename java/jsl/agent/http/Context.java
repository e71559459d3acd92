/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.http;

import com.sun.net.httpserver.Authenticator;
import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import jsl.agent.call.Call;
import jsl.agent.call.Handler;

/** The adapter for an HttpHandler. The handler sees it as the context of the path "/". */
public final class Context extends HttpContext implements Handler {
	private static final int BAD_REQUEST = 400;

	private final HttpHandler handler;
	private final Map<String, Object> attributes = new ConcurrentHashMap<>();
	private final List<Filter> filters = new CopyOnWriteArrayList<>();

	public Context(Object handler) {
		this.handler = (HttpHandler)handler;
	}

	@Override
	public void serve(Call call) throws IOException {
		Exchange exchange;

		try {
			exchange = new Exchange(this, call, uriOf(call.target));
		} catch (URISyntaxException e) {
			refuse(call, e);
			return;
		}
		try {
			if (filters.isEmpty())
				handler.handle(exchange);
			else
				new Filter.Chain(filters, handler).doFilter(exchange);
		} catch (Answer.NoBody e) {
			return; /* most handlers treat HEAD like GET, and need no trace for that */
		}
		exchange.answer.returned();
	}

	/** URI would take the first segment of "//a/b" for a host. */
	private static URI uriOf(String target) throws URISyntaxException {
		return new URI(target.startsWith("//") ? "//" + target : target);
	}

	/** As in the JDK's server, the handler never sees a target that is no URI. */
	private static void refuse(Call call, URISyntaxException why) {
		byte[] headers = "Content-Type\0text/plain\0".getBytes(StandardCharsets.UTF_8);
		byte[] body = ("The request's target is not a valid URI: " + why.getReason() +
			". Percent-encode it.\n").getBytes(StandardCharsets.UTF_8);

		call.answer(BAD_REQUEST, headers, body, call.method.equals("HEAD") ? 0 : body.length);
	}

	@Override
	public HttpHandler getHandler() {
		return handler;
	}

	@Override
	public void setHandler(HttpHandler other) {
		Objects.requireNonNull(other, "Null handler parameter");
		throw new IllegalArgumentException("handler already set");
	}

	@Override
	public String getPath() {
		return "/";
	}

	/** An instance has no server. */
	@Override
	public HttpServer getServer() {
		return null;
	}

	@Override
	public Map<String, Object> getAttributes() {
		return attributes;
	}

	@Override
	public List<Filter> getFilters() {
		return filters;
	}

	/** It would protect only the later calls of one instance. */
	@Override
	public Authenticator setAuthenticator(Authenticator authenticator) {
		throw new UnsupportedOperationException(
			"a function has no authenticator: call Authenticator.authenticate() in the handler");
	}

	@Override
	public Authenticator getAuthenticator() {
		return null;
	}
}
