/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel.MapMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A handler, or with main() a server. It responds with the number of calls that this instance has
 * had, and fails if its memory has changed between two calls. Some paths do more.
 */
public class Dormouse implements HttpHandler {
	private static final int MB = 1 << 20;
	private static final int PAGE = 4096;

	private final List<ByteBuffer> buffers = new ArrayList<>();
	private final List<Object> kept = new ArrayList<>();
	private int checksum = buffers.hashCode();
	private int calls;

	public Dormouse() {
		Thread hook = new Thread(() -> System.out.println("hook after call " + calls));

		Runtime.getRuntime().addShutdownHook(hook);
	}

	public static void main(String[] args) throws IOException {
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);

		server.createContext("/", new Dormouse());
		server.start();
	}

	@Override
	public synchronized void handle(HttpExchange x) throws IOException {
		if (checksum != buffers.hashCode())
			throw new IllegalStateException("the memory has changed");
		if (!x.getRequestURI().getPath().equals("/health")) {
			act(x.getRequestURI().getPath(), x.getRequestURI().getQuery());
			checksum = buffers.hashCode();
			calls++;
		}
		x.sendResponseHeaders(200, 0);
		x.getResponseBody().write(Integer.toString(calls).getBytes());
		x.close();
	}

	private void act(String path, String query) throws IOException {
		switch (path) {
		case "/fill" -> fill(Integer.parseInt(query));
		case "/map" -> map(Integer.parseInt(query));
		case "/connect" -> kept.add(new Socket("localhost", Integer.parseInt(query)));
		case "/child" -> kept.add(startChild());
		default -> { }
		}
	}

	/** The child waits for a file of arguments on its standard input. */
	private static Process startChild() throws IOException {
		String java = System.getProperty("java.home") + "/bin/java";

		return new ProcessBuilder(java, "@/proc/self/fd/0").start();
	}

	/** Random bytes, which cannot be compressed, with the value of $SECRET among them. */
	private void fill(int megabytes) {
		byte[] secret = System.getenv().getOrDefault("SECRET", "").getBytes();
		byte[] bytes = new byte[megabytes * MB];

		new Random().nextBytes(bytes);
		buffers.add(ByteBuffer.wrap(bytes).put(MB / 2, secret));
	}

	/** Private mappings of a file, in each of which one page differs from the file. */
	private void map(int count) throws IOException {
		try (var file = new RandomAccessFile("/tmp/mapped", "rw").getChannel()) {
			for (int i = 0; i < count; i++)
				buffers.add(file.map(MapMode.PRIVATE, 0, 2 * PAGE).putInt(PAGE, i));
		}
	}
}
