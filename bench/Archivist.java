/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.SplittableRandom;

/**
 * The server of volumes.py and disks.py. It opens a SQLite database in the directory DATA at
 * startup, and closes it at shutdown. A path names some work there, and the query is its amount.
 */
public class Archivist {
	private static final Path DATA = Path.of(System.getenv("DATA"));
	private static final int MB = 1 << 20;
	private static final int PAGE = 4096;
	private static final int FILE_BYTES = 100_000;
	private static final int FILES_PER_DIRECTORY = 1000;

	private static Connection database;
	private static int files;

	public static void main(String[] args) throws IOException, SQLException {
		int port = Integer.parseInt(System.getenv("PORT"));

		database = DriverManager.getConnection(
			"jdbc:sqlite:" + DATA + "/notes.db?journal_mode=WAL&synchronous=FULL");
		database.createStatement().execute("create table if not exists notes (text blob)");
		HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);

		server.createContext("/", Archivist::handle);
		server.start();
		Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
	}

	private static void stop(HttpServer server) {
		server.stop(0);
		try {
			database.close();
		} catch (SQLException e) {
			e.printStackTrace();
		}
	}

	private static void handle(HttpExchange x) throws IOException {
		String query = x.getRequestURI().getQuery();
		int amount = query == null ? 0 : Integer.parseInt(query);
		String result = "";

		switch (x.getRequestURI().getPath()) {
		case "/commit" -> result = Double.toString(commitsPerSecond(amount));
		case "/commit-one" -> commitOne();
		case "/query" -> result = Double.toString(queriesPerSecond(amount));
		case "/append" -> append(amount);
		case "/change" -> change(amount);
		case "/keep-changing" -> new Thread(() -> keepChanging(amount)).start();
		case "/create" -> create(amount, FILE_BYTES);
		case "/create-small" -> create(amount, PAGE);
		case "/touch" -> touch(amount);
		case "/fill-database" -> fillDatabase(amount);
		case "/keep-updating" -> new Thread(() -> keepUpdating(amount)).start();
		default -> { }
		}
		x.sendResponseHeaders(200, result.isEmpty() ? -1 : result.length());
		x.getResponseBody().write(result.getBytes());
		x.close();
	}

	private static double commitsPerSecond(int seconds) throws IOException {
		long began = System.nanoTime();
		int commits = 0;

		try (var insert = database.prepareStatement("insert into notes values (randomblob(100))")) {
			while (System.nanoTime() - began < seconds * 1e9)
				commits += insert.executeUpdate();
		} catch (SQLException e) {
			throw new IOException(e);
		}
		return commits * 1e9 / (System.nanoTime() - began);
	}

	private static void commitOne() throws IOException {
		try (var statement = database.createStatement()) {
			statement.execute("insert into notes values (randomblob(100))");
		} catch (SQLException e) {
			throw new IOException(e);
		}
	}

	/** Each query is a transaction of its own, and reads one of the first hundred rows. */
	private static double queriesPerSecond(int seconds) throws IOException {
		long began = System.nanoTime();
		int queries = 0;

		try (var select = database.prepareStatement("select text from notes where rowid = ?")) {
			for (; System.nanoTime() - began < seconds * 1e9; queries++) {
				select.setInt(1, queries % 100 + 1);
				select.executeQuery().close();
			}
		} catch (SQLException e) {
			throw new IOException(e);
		}
		return queries * 1e9 / (System.nanoTime() - began);
	}

	private static byte[] randomBytes(int count) {
		byte[] bytes = new byte[count];

		new SplittableRandom().nextBytes(bytes);
		return bytes;
	}

	private static RandomAccessFile openLargeFile() throws IOException {
		return new RandomAccessFile(DATA.resolve("large").toFile(), "rw");
	}

	private static void append(int megabytes) throws IOException {
		try (RandomAccessFile file = openLargeFile()) {
			file.seek(file.length());
			for (int i = 0; i < megabytes; i++)
				file.write(randomBytes(MB));
			file.getFD().sync();
		}
	}

	/** Overwrites pages at random places, as a database does. */
	private static void change(int pages) throws IOException {
		SplittableRandom dice = new SplittableRandom();

		try (RandomAccessFile file = openLargeFile()) {
			for (int i = 0; i < pages; i++) {
				file.seek(dice.nextLong(file.length() / PAGE) * PAGE);
				file.write(randomBytes(PAGE));
			}
			file.getFD().sync();
		}
	}

	private static void keepChanging(int pauseMs) {
		try {
			while (true) {
				change(1);
				Thread.sleep(pauseMs);
			}
		} catch (IOException | InterruptedException e) {
			e.printStackTrace();
			Runtime.getRuntime().halt(1);
		}
	}

	private static void fillDatabase(int megabytes) throws IOException {
		try (var statement = database.createStatement()) {
			statement.execute("with n(i) as (select 1 union all select i + 1 from n where i < "
				+ megabytes * MB / PAGE + ") insert into notes select randomblob(4000) from n");
		} catch (SQLException e) {
			throw new IOException(e);
		}
	}

	/** Commits a change of a random row after each pause. Frequent checkpoints change the file. */
	private static void keepUpdating(int pauseMs) {
		try (var update = database.prepareStatement("update notes set text = randomblob(4000)"
				+ " where rowid = (select abs(random()) % max(rowid) + 1 from notes)")) {
			database.createStatement().execute("pragma wal_autocheckpoint = 10");
			while (true) {
				update.executeUpdate();
				Thread.sleep(pauseMs);
			}
		} catch (SQLException | InterruptedException e) {
			e.printStackTrace();
		}
	}

	private static Path file(int number) {
		return DATA.resolve(number / FILES_PER_DIRECTORY + "/file-" + number);
	}

	private static void create(int count, int bytes) throws IOException {
		for (int end = files + count; files < end; files++) {
			Files.createDirectories(file(files).getParent());
			Files.write(file(files), randomBytes(bytes));
		}
	}

	private static void touch(int count) throws IOException {
		for (int i = 0; i < count; i++)
			Files.write(file(new SplittableRandom().nextInt(files)), randomBytes(PAGE));
	}
}
