// SPDX-License-Identifier: BSD-2-Clause

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.rocksdb.Checkpoint;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** An open RocksDB. PUT stores and compacts a value, and GET reads it from a new checkpoint. */
public class Store {
	private static RocksDB db;

	public static void main(String[] args) throws IOException, RocksDBException {
		int port = Integer.parseInt(System.getenv().getOrDefault("PORT", "8080"));
		RocksDB.loadLibrary();
		Files.createDirectories(Path.of("data"));
		Options options = new Options().setCreateIfMissing(true).setBytesPerSync(1 << 16);
		db = RocksDB.open(options, "data/db");
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
		server.createContext("/", exchange -> {
			try {
				serve(exchange);
			} catch (RocksDBException e) {
				e.printStackTrace();
				exchange.sendResponseHeaders(500, -1);
			}
			exchange.close();
		});
		server.start();
	}

	private static void serve(HttpExchange exchange) throws IOException, RocksDBException {
		byte[] key = exchange.getRequestURI().getPath().getBytes(StandardCharsets.UTF_8);
		if (exchange.getRequestMethod().equals("PUT")) {
			db.put(key, exchange.getRequestBody().readAllBytes());
			db.compactRange();
			exchange.sendResponseHeaders(204, -1);
			return;
		}
		String directory = "data/checkpoint-" + UUID.randomUUID();
		Checkpoint.create(db).createCheckpoint(directory);
		try (RocksDB copy = RocksDB.openReadOnly(directory)) {
			exchange.sendResponseHeaders(200, 0);
			exchange.getResponseBody().write(copy.get(key));
		}
	}
}
