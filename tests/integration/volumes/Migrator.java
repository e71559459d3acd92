// SPDX-License-Identifier: BSD-2-Clause

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/**
 * A server whose only file has its rows, and is named after their format. The arguments are a
 * format and an action: serve, exit or damage. Only the rows that a call appends are synced.
 */
public class Migrator {
	private static final Path DATA = Path.of("/data");

	public static void main(String[] args) throws Exception {
		if (args.length > 0) {
			migrate(DATA.resolve(args[0]));
		}
		String action = args.length > 1 ? args[1] : "serve";
		if (action.equals("damage")) {
			Files.writeString(file(), "damaged", StandardOpenOption.TRUNCATE_EXISTING,
					StandardOpenOption.SYNC);
			System.out.println("the data is damaged");
			Thread.sleep(Long.MAX_VALUE);
		} else if (action.equals("serve")) {
			HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
			server.createContext("/", Migrator::serve);
			server.start();
		}
	}

	private static Path file() throws IOException {
		try (Stream<Path> files = Files.list(DATA)) {
			return files.findFirst().orElse(null);
		}
	}

	/** Migrates only upwards, so that a restart does not repeat a lost migration. */
	private static void migrate(Path to) throws IOException {
		Path from = file();
		if (from == null) {
			Files.createFile(to);
		} else if (from.compareTo(to) < 0) {
			Files.write(to, Files.readAllBytes(from));
			Files.delete(from);
		}
	}

	private static void serve(HttpExchange x) throws IOException {
		Files.write(file(), x.getRequestBody().readAllBytes(), StandardOpenOption.APPEND,
				StandardOpenOption.SYNC);
		String response = file().getFileName() + ":" + Files.readString(file());
		x.sendResponseHeaders(200, 0);
		try (var out = x.getResponseBody()) {
			out.write(response.getBytes(StandardCharsets.UTF_8));
		}
	}
}
