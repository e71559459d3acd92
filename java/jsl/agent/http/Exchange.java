/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpPrincipal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Objects;
import jsl.agent.call.Call;

/**
 * A call as an HttpHandler sees it. It behaves as in the JDK's server;
 * doc/reference/java-runtime.md lists the differences. Headers and streams are created when the
 * handler asks for them.
 */
final class Exchange extends HttpExchange {
	final Answer answer;
	private final Context context;
	private final Call call;
	private final URI uri;
	private Headers requestHeaders;
	private Headers responseHeaders;
	private InputStream requestBody;
	private InputStream in; /* null: requestBody */
	private OutputStream out; /* the answer, or the handler's wrapper of it */
	private boolean closed;

	Exchange(Context context, Call call, URI uri) {
		this.context = context;
		this.call = call;
		this.uri = uri;
		answer = new Answer(call);
		out = answer;
	}

	@Override
	public Headers getRequestHeaders() {
		if (requestHeaders == null)
			requestHeaders = new RequestHeaders(call.headers);
		return requestHeaders;
	}

	@Override
	public Headers getResponseHeaders() {
		if (responseHeaders == null)
			responseHeaders = new Headers();
		return responseHeaders;
	}

	@Override
	public URI getRequestURI() {
		return uri;
	}

	@Override
	public String getRequestMethod() {
		return call.method;
	}

	@Override
	public HttpContext getHttpContext() {
		return context;
	}

	@Override
	public void close() {
		if (closed)
			return;
		closed = true;
		try {
			if (answer.code() != Answer.NO_CODE)
				out.close();
		} catch (IOException e) {
			/* the call fails below */
		}
		answer.giveUp();
	}

	@Override
	public InputStream getRequestBody() {
		if (requestBody == null)
			requestBody = call.upload != null ? new StreamedBody(call.upload)
				: new RequestBody(call.body, answer);
		return in != null ? in : requestBody;
	}

	@Override
	public OutputStream getResponseBody() {
		return out;
	}

	@Override
	public void sendResponseHeaders(int code, long length) throws IOException {
		answer.begin(code, responseHeaders, length);
	}

	/** The client's address, which the gateway has put last. The port is unknown. */
	@Override
	public InetSocketAddress getRemoteAddress() {
		String list = getRequestHeaders().getFirst("X-Forwarded-For");
		String last = list == null ? "" : list.substring(list.lastIndexOf(',') + 1).trim();

		try {
			if (isLiteral(last))
				return new InetSocketAddress(InetAddress.getByName(last), 0);
		} catch (UnknownHostException e) {
			/* as if it were absent */
		}
		return getLocalAddress();
	}

	/** True if InetAddress will not take @text for a name to look up. */
	private static boolean isLiteral(String text) {
		String allowed = text.indexOf(':') >= 0 ? "0123456789abcdefABCDEF:." : "0123456789.";

		for (int i = 0; i < text.length(); i++)
			if (allowed.indexOf(text.charAt(i)) < 0)
				return false;
		return !text.isEmpty();
	}

	@Override
	public int getResponseCode() {
		return answer.code();
	}

	@Override
	public InetSocketAddress getLocalAddress() {
		return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
	}

	@Override
	public String getProtocol() {
		return "HTTP/1.1";
	}

	/** As in the JDK up to 25, all exchanges share the attributes of their context. */
	@Override
	public Object getAttribute(String name) {
		return context.getAttributes().get(Objects.requireNonNull(name, "null name parameter"));
	}

	@Override
	public void setAttribute(String name, Object value) {
		Objects.requireNonNull(name, "null name parameter");
		if (value == null)
			context.getAttributes().remove(name);
		else
			context.getAttributes().put(name, value);
	}

	@Override
	public void setStreams(InputStream newIn, OutputStream newOut) {
		if (newIn != null)
			in = newIn;
		if (newOut != null)
			out = newOut;
	}

	@Override
	public HttpPrincipal getPrincipal() {
		return null;
	}
}
