/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A server that runs the SQL in the body of each request, and responds with the first column of the
 * result. Its migration records the number in RELEASE. With DAMAGE it then damages the database,
 * and exits after LINGER_MS. Meanwhile it is unhealthy, but would acknowledge any other request.
 */
public class SqlServer {
	private static final Path FILE = Path.of("/data/ledger.db");
	private static final int PAGE = 4096;

	private static Connection database;

	public static void main(String[] args) throws Exception {
		String damage = System.getenv("DAMAGE");
		boolean isHealthy = damage.equals("none");
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);

		migrate();
		damage(damage);
		server.createContext("/health", x -> respond(x, isHealthy ? 200 : 503, ""));
		server.createContext("/sql", SqlServer::handle);
		server.start();
		if (isHealthy) {
			// The database stays open, so the next release finds rows in the write-ahead log.
			Runtime.getRuntime().addShutdownHook(new Thread(() -> server.stop(0)));
			return;
		}
		System.out.println("the database is damaged");
		Thread.sleep(Long.parseLong(System.getenv("LINGER_MS")));
		Runtime.getRuntime().halt(3);
	}

	private static void migrate() throws SQLException {
		database = DriverManager.getConnection("jdbc:sqlite:" + FILE);
		run("pragma journal_mode = wal");
		run("pragma synchronous = " + System.getenv("SYNCHRONOUS"));
		run("pragma wal_autocheckpoint = 200");
		run("create table if not exists entries (token text unique, padding blob)");
		run("create table if not exists releases (number integer primary key)");
		run("insert or ignore into releases values (" + System.getenv("RELEASE") + ")");
	}

	/** The damage is synced, so that a power cut does not undo it. */
	private static void damage(String kind) throws IOException, SQLException {
		switch (kind) {
		case "none" -> { }
		case "rows" -> run("delete from entries where rowid % 2 = 0");
		case "table" -> run("drop table entries");
		case "pages" -> overwritePages();
		case "length" -> truncate();
		case "file" -> delete();
		default -> throw new IllegalArgumentException(kind);
		}
	}

	/** Neither the size nor the modification time of the file reveals this change. */
	private static void overwritePages() throws IOException, SQLException {
		database.close();
		FileTime modified = Files.getLastModifiedTime(FILE);

		try (var file = FileChannel.open(FILE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
			MappedByteBuffer pages = file.map(FileChannel.MapMode.READ_WRITE, 0, file.size());

			for (int at = PAGE; at < file.size(); at += 2 * PAGE)
				pages.putLong(at, -1);
			pages.force();
		}
		Files.setLastModifiedTime(FILE, modified);
	}

	private static void truncate() throws IOException, SQLException {
		database.close();
		try (var file = FileChannel.open(FILE, StandardOpenOption.WRITE)) {
			file.truncate(file.size() / 2).force(true);
		}
	}

	private static void delete() throws IOException, SQLException {
		database.close();
		Files.delete(FILE);
		try (var directory = FileChannel.open(FILE.getParent())) {
			directory.force(true);
		}
	}

	private static String run(String sql) throws SQLException {
		StringBuilder lines = new StringBuilder();

		try (Statement statement = database.createStatement()) {
			if (statement.execute(sql)) {
				for (ResultSet rows = statement.getResultSet(); rows.next();)
					lines.append(rows.getString(1)).append('\n');
			}
		}
		return lines.toString();
	}

	private static void handle(HttpExchange x) throws IOException {
		try {
			respond(x, 200, run(new String(x.getRequestBody().readAllBytes())));
		} catch (SQLException e) {
			respond(x, 500, e.toString());
		}
	}

	private static void respond(HttpExchange x, int status, String text) throws IOException {
		byte[] body = text.getBytes();

		x.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
		x.getResponseBody().write(body);
		x.close();
	}
}
