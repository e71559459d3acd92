// SPDX-License-Identifier: BSD-2-Clause

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** The handler and the server of sleep_cycles.py, which has a model of its state. */
public class Hoarder implements HttpHandler {
	private static final int BLOCK_BYTES = 16384;
	private static final int BLOCKS = 128;

	private final Map<String, Hoard> hoards = new ConcurrentHashMap<>();

	/** The latest blocks of one client. */
	private static final class Hoard {
		private final Deque<byte[]> heap = new ArrayDeque<>();
		private final ByteBuffer direct = ByteBuffer.allocateDirect(BLOCKS * BLOCK_BYTES);
		// Each block refers to the previous one, which zlib keeps in native memory.
		private final Inflater inflater = new Inflater();
		private int count;

		synchronized String add(byte[] compressed) throws DataFormatException {
			byte[] block = new byte[BLOCK_BYTES + 1];
			inflater.setInput(compressed);
			int length = inflater.inflate(block);
			direct.position(count++ % BLOCKS * BLOCK_BYTES).put(block, 0, length);
			heap.addLast(block);
			if (heap.size() > BLOCKS) {
				heap.removeFirst();
			}
			CRC32 ofHeap = new CRC32();
			heap.forEach(kept -> ofHeap.update(kept, 0, BLOCK_BYTES));
			CRC32 ofDirect = new CRC32();
			ofDirect.update(direct.clear());
			return count + " " + ofHeap.getValue() + " " + ofDirect.getValue();
		}
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		String client = String.valueOf(exchange.getRequestURI().getQuery());
		Hoard hoard = hoards.computeIfAbsent(client, name -> new Hoard());
		String checksums;
		try {
			checksums = hoard.add(exchange.getRequestBody().readAllBytes());
		} catch (DataFormatException e) {
			throw new IOException(e);
		}
		exchange.sendResponseHeaders(200, checksums.length());
		try (OutputStream out = exchange.getResponseBody()) {
			out.write(checksums.getBytes(StandardCharsets.US_ASCII));
		}
	}

	public static void main(String[] args) throws IOException {
		System.setProperty("sun.net.httpserver.nodelay", "true");
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
		server.createContext("/", new Hoarder());
		server.setExecutor(Executors.newCachedThreadPool());
		server.start();
	}
}
