/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Calls the URL in its query, with the client that its path names. On any other path it is the
 * target, and describes the request. With $AT_START it calls that URL when it starts.
 */
public class Caller implements HttpHandler {
	private static final class Shared {
		static final HttpClient CLIENT = HttpClient.newHttpClient();
	}

	private final String atStart;

	public Caller() throws IOException {
		String url = System.getenv("AT_START");

		atStart = url != null ? urlConnection(URI.create(url), new byte[0]) : "";
	}

	@Override
	public void handle(HttpExchange x) throws IOException {
		String query = x.getRequestURI().getRawQuery();
		URI url = URI.create(query != null ? query : "");

		if (x.getRequestURI().getPath().equals("/pipe")) {
			pipe(x, url);
			return;
		}
		byte[] body = x.getRequestBody().readAllBytes();
		String text = switch (x.getRequestURI().getPath()) {
		case "/client" -> httpClient(url, x.getRequestMethod(), body);
		case "/url" -> urlConnection(url, body);
		case "/socket" -> socket(url, body);
		case "/websocket" -> webSocket(url, new String(body));
		case "/loop" -> urlConnection(URI.create(url + "/loop?" + url), body);
		case "/start" -> atStart;
		default -> describe(x, body);
		};

		x.sendResponseHeaders(200, 0);
		x.getResponseBody().write(text.getBytes());
		x.close();
	}

	private static String describe(HttpExchange x, byte[] body) {
		var text = new StringBuilder(x.getRequestMethod() + " " + x.getRequestURI() + "\n");

		if (x.getRequestURI().getPath().equals("/throw"))
			throw new IllegalStateException("confidential");
		x.getRequestHeaders().forEach((name, values) -> text.append(
			name.toLowerCase() + "=" + String.join(",", values) + "\n"));
		return text + "stage=" + System.getProperty("stage") + "\n" + new String(body);
	}

	private static String httpClient(URI url, String method, byte[] body) {
		HttpRequest request = HttpRequest.newBuilder(url)
			.method(method, BodyPublishers.ofByteArray(body)).build();

		try {
			HttpResponse<String> r = Shared.CLIENT.send(request, BodyHandlers.ofString());

			return r.statusCode() + " " + r.body();
		} catch (IOException | InterruptedException e) {
			throw new IllegalStateException(e);
		}
	}

	private static String urlConnection(URI url, byte[] body) throws IOException {
		var c = (HttpURLConnection)url.toURL().openConnection();

		if (body.length > 0) {
			c.setDoOutput(true);
			/* In other modes the JDK would hide a failed POST by repeating it. */
			c.setFixedLengthStreamingMode(body.length);
			c.getOutputStream().write(body);
		}
		int status = c.getResponseCode();
		try (InputStream in = status < 400 ? c.getInputStream() : c.getErrorStream()) {
			return status + " " + new String(in.readAllBytes());
		}
	}

	private static String socket(URI url, byte[] bytes) throws IOException {
		try (var socket = new Socket(url.getHost(), 80)) {
			socket.getOutputStream().write(bytes);
			socket.shutdownOutput();
			return new String(socket.getInputStream().readAllBytes());
		}
	}

	/** Streams both bodies. */
	private static void pipe(HttpExchange x, URI url) throws IOException {
		var c = (HttpURLConnection)url.toURL().openConnection();
		byte[] piece = new byte[65536];

		if (x.getRequestMethod().equals("POST")) {
			c.setDoOutput(true);
			c.setChunkedStreamingMode(piece.length);
			x.getRequestBody().transferTo(c.getOutputStream());
		}
		x.sendResponseHeaders(c.getResponseCode(), 0);
		try (InputStream in = c.getInputStream()) {
			for (int n = in.read(piece); n >= 0; n = in.read(piece)) {
				x.getResponseBody().write(piece, 0, n);
				x.getResponseBody().flush();
			}
		}
		x.close();
	}

	private static String webSocket(URI url, String message) {
		var echo = new CompletableFuture<String>();
		var listener = new WebSocket.Listener() {
			@Override
			public CompletionStage<?> onText(WebSocket s, CharSequence text, boolean last) {
				echo.complete(text.toString());
				return null;
			}
		};
		WebSocket socket = Shared.CLIENT.newWebSocketBuilder().buildAsync(url, listener).join();

		socket.sendText(message, true);
		echo.join();
		socket.abort();
		return echo.join();
	}
}
