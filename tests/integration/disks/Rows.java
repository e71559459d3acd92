/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.apache.lucene.document.StoredField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.store.FSDirectory;

/**
 * Commits numbered rows to SQLite, H2, Lucene and a file without a lock.
 *
 * <p>As a server, it commits a row for /add?ROW, and /list/STORE checks a store and lists its rows.
 * /has?ROW needs only memory, so an instance that has lost its disk would still respond.
 *
 * <p>With the arguments "command FIRST COUNT", it commits rows and prints each one.
 */
public class Rows {
	private static final Path DATA = Path.of("/data");
	private static final Path FILE = DATA.resolve("rows");
	private static final Set<String> KNOWN = ConcurrentHashMap.newKeySet();

	private static Connection sqlite;
	private static Connection h2;
	private static IndexWriter lucene;
	private static FileChannel file;

	public static void main(String[] args) throws IOException, SQLException {
		System.out.println("opening " + String.join(" ", args));
		open();
		if (args[0].equals("command")) {
			for (int i = 0; i < Integer.parseInt(args[2]); i++)
				System.out.println(add(Long.parseLong(args[1]) + i));
			return;
		}
		KNOWN.addAll(Files.readAllLines(FILE));
		int port = Integer.parseInt(System.getenv("PORT"));
		HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);

		server.createContext("/", Rows::handle);
		server.setExecutor(Executors.newCachedThreadPool());
		server.start();
	}

	private static void open() throws IOException, SQLException {
		sqlite = DriverManager.getConnection(
			"jdbc:sqlite:" + DATA + "/sqlite.db?journal_mode=WAL&synchronous=FULL");
		h2 = DriverManager.getConnection("jdbc:h2:" + DATA + "/h2;WRITE_DELAY=0;REUSE_SPACE=FALSE");
		for (Connection database : List.of(sqlite, h2))
			run(database, "create table if not exists entries (n bigint primary key)");
		lucene = new IndexWriter(FSDirectory.open(DATA.resolve("lucene")), new IndexWriterConfig());
		lucene.commit();
		file = FileChannel.open(FILE, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
		try (var directory = FileChannel.open(DATA)) {
			directory.force(true);
		}
	}

	private static List<String> run(Connection database, String sql) throws SQLException {
		List<String> column = new ArrayList<>();

		try (Statement statement = database.createStatement()) {
			if (statement.execute(sql)) {
				for (ResultSet rows = statement.getResultSet(); rows.next();)
					column.add(rows.getString(1));
			}
		}
		return column;
	}

	private static synchronized String add(long number) throws IOException, SQLException {
		String row = Long.toString(number);

		run(sqlite, "insert into entries values (" + row + ")");
		run(h2, "insert into entries values (" + row + ")");
		run(h2, "checkpoint sync");
		lucene.addDocument(List.of(new StoredField("n", row)));
		lucene.commit();
		file.write(ByteBuffer.wrap((row + "\n").getBytes()));
		file.force(true);
		KNOWN.add(row);
		return row;
	}

	private static List<String> listSqlite() throws SQLException {
		List<String> verdict = run(sqlite, "pragma integrity_check");

		if (!verdict.equals(List.of("ok")))
			throw new SQLException(verdict.toString());
		return run(sqlite, "select n from entries");
	}

	private static List<String> listLucene() throws IOException {
		List<String> rows = new ArrayList<>();

		try (DirectoryReader reader = DirectoryReader.open(lucene.getDirectory())) {
			for (LeafReaderContext leaf : reader.leaves())
				leaf.reader().checkIntegrity();
			for (int i = 0; i < reader.maxDoc(); i++)
				rows.add(reader.storedFields().document(i).get("n"));
		}
		return rows;
	}

	private static synchronized List<String> list(String store) throws IOException, SQLException {
		return switch (store) {
		case "sqlite" -> listSqlite();
		case "h2" -> run(h2, "select n from entries");
		case "lucene" -> listLucene();
		default -> Files.readAllLines(FILE);
		};
	}

	private static String serve(String path, String query) throws IOException, SQLException {
		if (path.startsWith("/list/"))
			return String.join("\n", list(path.substring("/list/".length())));
		return switch (path) {
		case "/add" -> add(Long.parseLong(query));
		case "/has" -> Boolean.toString(KNOWN.contains(query));
		default -> "";
		};
	}

	private static void handle(HttpExchange x) throws IOException {
		int status = 200;
		String text;

		try {
			text = serve(x.getRequestURI().getPath(), x.getRequestURI().getQuery());
		} catch (IOException | SQLException | RuntimeException e) {
			status = 500;
			text = e.toString();
		}
		x.sendResponseHeaders(status, text.isEmpty() ? -1 : text.getBytes().length);
		x.getResponseBody().write(text.getBytes());
		x.close();
	}
}
