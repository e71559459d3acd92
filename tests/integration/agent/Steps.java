/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/** A handler that takes the steps in its path, such as /head=0/write=5/flush/close. */
public class Steps implements HttpHandler {
	private static HttpExchange kept;

	@Override
	public void handle(HttpExchange own) throws IOException {
		HttpExchange exchange = own;

		try {
			for (String step : own.getRequestURI().getPath().substring(1).split("/")) {
				String[] parts = (step + "=0").split("=");

				if (step.equals("swap"))
					exchange = exchange == own ? kept : own;
				else if (!writes(exchange, parts[0], Integer.parseInt(parts[1])))
					take(exchange, step);
			}
		} catch (IOException e) {
			System.out.println(e.getMessage());
			throw e;
		}
	}

	private static boolean writes(HttpExchange exchange, String step, int size) throws IOException {
		OutputStream out = exchange.getResponseBody();

		switch (step) {
		case "head":
			exchange.sendResponseHeaders(200, size);
			return true;
		case "write":
			out.write(pattern(size));
			return true;
		case "pieces":
			byte[] bytes = pattern(size);

			for (int at = 0; at < size; at += 7001)
				out.write(bytes, at, Math.min(7001, size - at));
			return true;
		case "ticks":
			tick(out);
			return true;
		case "echo":
			for (int b; (b = exchange.getRequestBody().read()) >= 0; out.flush())
				out.write(b);
			return true;
		default:
			return false;
		}
	}

	private static void take(HttpExchange exchange, String step) throws IOException {
		switch (step) {
		case "events":
			exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
			break;
		case "flush":
			exchange.getResponseBody().flush();
			break;
		case "sum":
			sum(exchange.getRequestBody(), exchange.getResponseBody());
			break;
		case "stop":
			exchange.getRequestBody().close();
			break;
		case "keep":
			kept = exchange;
			break;
		case "interrupt":
			Thread.currentThread().interrupt();
			break;
		case "close":
			exchange.close();
			break;
		default:
			throw new IllegalStateException(step);
		}
	}

	private static void tick(OutputStream out) throws IOException {
		for (;;) {
			out.write('.');
			out.flush();
			LockSupport.parkNanos(1_000_000);
		}
	}

	private static byte[] pattern(int size) {
		byte[] bytes = new byte[size];

		for (int i = 0; i < size; i++)
			bytes[i] = (byte)(i % 251);
		return bytes;
	}

	/** This method and the next are also handlers for Lambda. */
	public static void sum(InputStream in, OutputStream out) throws IOException {
		CRC32 crc = new CRC32();

		new CheckedInputStream(in, crc).transferTo(OutputStream.nullOutputStream());
		out.write(String.valueOf(crc.getValue()).getBytes());
	}

	public static Object mirror(Map<String, Object> event) {
		return Map.of("statusCode", 200, "body", event.get("body"));
	}
}
