/* SPDX-License-Identifier: BSD-2-Clause */
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server that does what its argument and the path of each request say, right or wrong. */
public class Scripted extends Thread {
	private static final Pattern LENGTH = Pattern.compile("\r\nContent-Length: (\\d+)\r\n");
	private static final AtomicInteger connections = new AtomicInteger();
	private static final AtomicInteger requests = new AtomicInteger();
	private static final CountDownLatch deaf = new CountDownLatch(1);
	private static ServerSocket listener;

	private final Socket socket;
	private final int number = connections.incrementAndGet();
	private final InputStream in;
	private final OutputStream out;
	private int count; /* of all requests, up to the current one */

	Scripted(Socket socket) throws IOException {
		this.socket = socket;
		socket.setTcpNoDelay(true);
		in = new BufferedInputStream(socket.getInputStream());
		out = socket.getOutputStream();
	}

	public static void main(String[] args) throws Exception {
		String how = args.length > 0 ? args[0] : "";
		int port = how.equals("elsewhere") ? 0 : Integer.parseInt(System.getenv("PORT"));

		switch (how) {
		case "returns":
			return;
		case "throws":
			new Thread(Scripted::hang).start();
			throw new IllegalStateException("no database");
		case "sleeps":
			hang();
			break;
		default:
			Runtime.getRuntime().addShutdownHook(new Thread(() -> hook(how)));
		}
		listener = new ServerSocket(port, 300,
			InetAddress.getByName(how.startsWith("at=") ? how.substring(3) : "127.0.0.1"));
		System.out.println("port " + listener.getLocalPort());
		new Thread(Scripted::accept).start();
	}

	private static void hook(String how) {
		System.out.println("hook");
		if (how.equals("stays"))
			hang();
	}

	private static void hang() {
		for (;;)
			LockSupport.park();
	}

	private static void accept() {
		try {
			for (;;)
				new Scripted(listener.accept()).start();
		} catch (IOException e) {
			deaf.countDown();
			hang();
		}
	}

	@Override
	public void run() {
		try (socket) {
			for (String head; (head = readHead()) != null && serve(head);)
				continue;
		} catch (IOException | InterruptedException e) {
			/* the agent has closed the connection */
		}
	}

	private String readHead() throws IOException {
		StringBuilder head = new StringBuilder();

		for (int c; (c = in.read()) >= 0;)
			if (head.append((char)c).indexOf("\r\n\r\n", head.length() - 4) >= 0)
				return head.toString();
		return null;
	}

	/** Returns false to close the connection. */
	private boolean serve(String head) throws IOException, InterruptedException {
		Matcher announced = LENGTH.matcher(head);
		int length = announced.find() ? Integer.parseInt(announced.group(1)) : 0;
		String path = head.split("[ ?]")[1];

		count = requests.incrementAndGet();
		switch (path) {
		case "/raw": /* the body is the answer */
		case "/raw-close":
			out.write(in.readNBytes(length));
			return path.equals("/raw");
		case "/stream": /* answers while it reads */
			out.write(bytes("HTTP/1.1 200 OK\r\nContent-Length: " + length + "\r\n\r\n"));
			for (int left = length; left > 0; left -= 4096)
				out.write(in.readNBytes(Math.min(left, 4096)));
			return true;
		case "/wait": /* holds its thread until the connection ends */
			answer("wait");
			System.out.println("read " + in.read());
			return false;
		case "/unsteady": /* only the second request of the server fails */
			if (count != 2)
				answer("healthy");
			return false;
		case "/early":
			answer("early");
			return false;
		case "/abort": /* asks for a reset */
			socket.setSoLinger(true, 0);
			return false;
		case "/cross": /* closes when the next request has come, and leaves it unread */
		case "/cross-half":
			answer("cross");
			while (in.available() == 0)
				Thread.sleep(1);
			if (path.equals("/cross-half")) {
				socket.shutdownOutput();
				hang();
			}
			return false;
		default:
			answer(text(path, head + new String(in.readNBytes(length), "ISO-8859-1")));
			return !path.equals("/last") && !path.equals("/deaf");
		}
	}

	private String text(String path, String request) throws IOException, InterruptedException {
		switch (path) {
		case "/connection":
			return String.valueOf(number);
		case "/requests":
		case "/last":
			return String.valueOf(count);
		case "/variable":
			return System.getenv(request.split("[ ?]")[2]);
		case "/deaf":
			listener.close();
			deaf.await();
			return "deaf";
		case "/exit":
			Runtime.getRuntime().halt(3);
			return "";
		default:
			return request;
		}
	}

	private void answer(String body) throws IOException {
		out.write(bytes("HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body));
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.ISO_8859_1);
	}
}
