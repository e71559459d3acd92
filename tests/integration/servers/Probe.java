/* SPDX-License-Identifier: BSD-2-Clause */
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * A handler or server for applications.py. /ACTION?ARGUMENT returns the result of the action, or
 * its exception, which is not logged.
 */
public final class Probe implements HttpHandler {
	private static final List<Object> KEPT = new ArrayList<>();

	/** The arguments are ports to open, a second apart. Without any, it opens $PORT. */
	public static void main(String[] args) throws Exception {
		for (String port : args.length > 0 ? args : new String[] {System.getenv("PORT")}) {
			HttpServer server = HttpServer.create(new InetSocketAddress(Integer.parseInt(port)), 0);

			server.createContext("/", new Probe());
			server.start();
			Thread.sleep(1000);
		}
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		Object result;

		try {
			result = act(exchange.getRequestURI().getPath(), exchange.getRequestURI().getQuery());
		} catch (Exception | OutOfMemoryError e) {
			result = e;
		}
		exchange.sendResponseHeaders(200, 0);
		exchange.getResponseBody().write(String.valueOf(result).getBytes());
		exchange.close();
	}

	private static Object act(String action, String argument) throws Exception {
		return switch (action) {
		case "/property" -> System.getProperty(argument);
		case "/read" -> Files.readString(Path.of(argument));
		case "/zone" -> ZoneId.systemDefault();
		case "/host" -> InetAddress.getLocalHost();
		case "/udp" -> new DatagramSocket().isBound();
		case "/collector" -> ManagementFactory.getGarbageCollectorMXBeans().get(0).getName();
		case "/lock" -> new FileOutputStream("/tmp/lock").getChannel().lock().isValid();
		case "/watch" -> watch();
		case "/threads" -> startThreads(Integer.parseInt(argument));
		case "/files" -> openFiles(Integer.parseInt(argument));
		case "/fill" -> Files.write(Path.of("/tmp/large"), new byte[3 << 20]);
		case "/heap" -> logFullHeap();
		case "/urgent" -> sendUrgentData();
		case "/native" -> loadLibrary();
		case "/crash" -> crash();
		default -> "fine";
		};
	}

	private static Object watch() throws IOException, InterruptedException {
		Path directory = Files.createTempDirectory("watched");

		try (WatchService watcher = directory.getFileSystem().newWatchService()) {
			directory.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
			Files.createFile(directory.resolve("created"));
			return watcher.take().pollEvents().get(0).context();
		}
	}

	private static int startThreads(int n) {
		for (int i = 0; i < n; i++)
			new Thread(new Semaphore(0)::acquireUninterruptibly).start();
		return n;
	}

	private static int openFiles(int n) throws IOException {
		for (int i = 0; i < n; i++)
			KEPT.add(new FileInputStream("/dev/null"));
		return n;
	}

	private static boolean logFullHeap() {
		try {
			return KEPT.add(new byte[1 << 30]);
		} catch (OutOfMemoryError e) {
			e.printStackTrace();
			return false;
		}
	}

	private static boolean sendUrgentData() throws IOException {
		try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
				Socket socket = new Socket(own.getInetAddress(), own.getLocalPort())) {
			socket.sendUrgentData(1);
			return true;
		}
	}

	private static boolean loadLibrary() throws IOException {
		Path library = Path.of(System.getProperty("java.home"), "lib", "libprefs.so");

		System.load(Files.copy(library, Path.of("/tmp/libown.so")).toString());
		return true;
	}

	private static Object crash() throws ReflectiveOperationException {
		Class<?> unsafe = Class.forName("sun.misc.Unsafe");
		Field instance = unsafe.getDeclaredField("theUnsafe");

		instance.setAccessible(true);
		return unsafe.getMethod("putAddress", long.class, long.class)
			.invoke(instance.get(null), 0, 0);
	}
}
