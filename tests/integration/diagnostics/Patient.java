/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/** A handler or server that leaks memory and burns CPU time on request. */
public class Patient implements HttpHandler {
	static Leak leaks;
	static volatile long sink;

	static final class Leak {
		final Leak next = leaks;
		final byte[] data = Arrays.copyOf("leaked".toUpperCase().getBytes(), 1000);
	}

	/** It is loaded with another name for its method, which only a class file can have. */
	static final class Odd implements Runnable {
		@Override
		public void run() {
			placeholder();
		}

		static void placeholder() {
			for (;;)
				plantedHotMethod();
		}
	}

	public static void main(String[] args) throws IOException {
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);

		server.createContext("/", new Patient());
		server.setExecutor(Executors.newCachedThreadPool());
		server.start();
	}

	static void plantedHotMethod() {
		for (long i = 0; i < 10_000_000; i++)
			sink += i;
	}

	static void spin() throws IOException {
		try (InputStream in = Patient.class.getResourceAsStream("Patient$Odd.class")) {
			byte[] code = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
				.replace("placeholder", "a \"b\" 1\n&c\r").getBytes(StandardCharsets.ISO_8859_1);
			Class<?> odd = MethodHandles.lookup().defineClass(code);

			System.out.println("spinning");
			((Runnable)odd.getDeclaredConstructor().newInstance()).run();
		} catch (ReflectiveOperationException e) {
			throw new IOException(e);
		}
	}

	static String act(String path, String query) throws IOException {
		if (path.equals("/files"))
			return Arrays.toString(new File("/tmp").list()) +
				Arrays.toString(new File("/jsl/classes").list());
		if (path.equals("/temporary"))
			Files.delete(Files.createTempFile(null, null));
		if (path.equals("/leak"))
			for (int i = Integer.parseInt(query); i > 0; i--)
				leaks = new Leak();
		while (path.equals("/await-dump") && new File("/jsl/classes/.capture").exists())
			LockSupport.parkNanos(10_000_000);
		if (path.equals("/spin"))
			spin();
		return "fine";
	}

	@Override
	public void handle(HttpExchange x) throws IOException {
		byte[] body = act(x.getRequestURI().getPath(), x.getRequestURI().getQuery()).getBytes();

		x.sendResponseHeaders(200, body.length);
		x.getResponseBody().write(body);
		x.close();
	}
}
