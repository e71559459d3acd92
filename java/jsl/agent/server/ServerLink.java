/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.protocol.Frame;

/**
 * One connection to the server, with one request at a time. The monitor guards its fields.
 *
 * W13: a server may close a kept connection just when a request goes out. That request is sent
 * again on a new connection, but only if the kernel shows that the server has left it unread.
 * A server reads a small request as a whole, so it cannot have acted on a part of it. A reset
 * shows unread bytes too, because the sandbox of a server ignores SO_LINGER.
 */
final class ServerLink {
	private static final Failure TIMED_OUT = new Failure(Frame.RUN_TIMED_OUT, "");

	long idleSinceNs; /* the client's list guards it */
	private final ServerClient client;
	private final ServerAnswer answer = new ServerAnswer();
	private SocketChannel socket; /* null: closed */
	private SelectionKey key;
	private ServerRequest request; /* null: idle */
	private boolean isReused;

	ServerLink(ServerClient client) {
		this.client = client;
	}

	/** Open the connection for @first. */
	synchronized void connect(ServerRequest first) {
		take(first);
		try {
			socket = SocketChannel.open();
			socket.configureBlocking(false);
			socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
			socket.connect(client.address);
			key = socket.register(client.selector, SelectionKey.OP_CONNECT, this);
			if (socket.finishConnect())
				write();
			client.selector.wakeup();
		} catch (IOException e) {
			notConnected(e);
		}
	}

	/** Send @next on this idle connection. Returns false if it has been closed. */
	synchronized boolean reuse(ServerRequest next) {
		if (socket == null)
			return false;
		isReused = true;
		take(next);
		write();
		if (!next.isSent())
			client.selector.wakeup();
		return true;
	}

	private void take(ServerRequest next) {
		request = next;
		next.rewind();
		answer.reset(next.call.method.equals("HEAD"), next.call.host.bodyMax());
	}

	/** The server may answer before it has the whole request, so reading always goes on. */
	private void write() {
		boolean hasMore = false;

		try {
			request.writeTo(socket);
			hasMore = !request.isSent();
		} catch (IOException e) {
			/* the next read gets the answer, or the end */
		}
		key.interestOps(SelectionKey.OP_READ | (hasMore ? SelectionKey.OP_WRITE : 0));
	}

	/**
	 * Fail the call if it has taken @wallNs. Returns the time after which this call or a later one
	 * can be due.
	 */
	synchronized long timeOut(long nowNs, long wallNs) {
		long leftNs = request == null ? wallNs : request.beganNs + wallNs - nowNs;

		if (leftNs > 0)
			return leftNs;
		end().fail(TIMED_OUT);
		return wallNs;
	}

	/** The collector has found the socket ready. @input is room for reading. */
	synchronized void ready(ByteBuffer input) {
		if (socket == null)
			return;
		try {
			if (key.isConnectable())
				finishConnect();
			else if (key.isWritable())
				write();
			if (socket != null && key.isReadable())
				read(input);
		} catch (ServerAnswer.TooLong e) {
			end().fail(new Failure(Frame.RUN_TOO_LONG, e.getMessage()));
		} catch (ProtocolException e) {
			end().fail(new Failure(Frame.RUN_NO_ANSWER, e.getMessage()));
		} catch (OutOfMemoryError e) {
			if (request != null)
				end().damage(Failure.NO_MEMORY);
		}
	}

	private void finishConnect() {
		try {
			if (socket.finishConnect())
				write();
		} catch (IOException e) {
			notConnected(e);
		}
	}

	/** Later calls would fail too, so the instance is replaced. */
	private void notConnected(IOException e) {
		end().damage(new Failure(Frame.RUN_NO_ANSWER, e instanceof ConnectException
			? "The server no longer listens on port " + client.address.getPort()
			: "Could not connect to the server: " + e.getMessage()));
	}

	private void read(ByteBuffer input) throws ProtocolException {
		boolean isReset = false;
		int n = -1;

		try {
			n = socket.read(input.clear());
		} catch (IOException e) {
			isReset = true;
		}
		if (n == 0)
			return;
		if (request == null) {
			client.forget(this);
			close();
		} else if (n < 0) {
			ended(isReset);
		} else {
			boolean hasExcess = answer.add(input.array(), n) < n;

			if (answer.isWhole())
				deliver(!hasExcess && answer.keepsConnection() && request.isSent());
			else
				acknowledge();
		}
	}

	/**
	 * A server without TCP_NODELAY, such as the JDK's, holds the rest of its answer back until
	 * this part is acknowledged. The kernel would wait 40 ms with that. The option is found by
	 * its name, because a JDK may lack the module jdk.net.
	 */
	@SuppressWarnings("unchecked")
	private void acknowledge() {
		try {
			for (SocketOption<?> option : socket.supportedOptions())
				if (option.name().equals("TCP_QUICKACK"))
					socket.setOption((SocketOption<Boolean>)option, true);
		} catch (IOException e) {
			/* the answer comes later */
		}
	}

	/** The server has closed the connection. */
	private void ended(boolean isReset) {
		ServerRequest open = request;

		if (!isReset && answer.endsAtClose()) {
			deliver(false);
		} else if (isReused && !answer.hasBegun() && (isReset || isUnread())) {
			end();
			new ServerLink(client).connect(open);
		} else {
			end().fail(new Failure(Frame.RUN_NO_ANSWER, "The server closed the connection " +
				(answer.hasBegun() ? "in the middle of its answer" : "without an answer")));
		}
	}

	/**
	 * The server's socket still has the request, or it has been closed without reading it. Then
	 * the kernel has reset the connection, which only a write shows.
	 */
	private boolean isUnread() {
		if (!request.isSent() ||
				Sockets.hasUnread(client.address.getPort(), socket.socket().getLocalPort()))
			return true;
		try {
			socket.write(ByteBuffer.wrap(new byte[] {'\n'}));
			return false;
		} catch (IOException e) {
			return true;
		}
	}

	/** The connection is free before the call's place is, so that the next call finds it. */
	private void deliver(boolean keeps) {
		Call call = request.call;
		byte[] headers = answer.headers();

		if (answer.hasLocation())
			headers = Redirect.adapt(call, headers);
		request = null;
		if (keeps)
			client.keep(this);
		else
			close();
		call.answer(answer.code(), headers, answer.takeBody(), answer.length());
	}

	/** Close the connection. Returns its call. */
	private Call end() {
		Call call = request.call;

		request = null;
		close();
		return call;
	}

	/** Java closes a registered socket only in the next pass of its selector. */
	synchronized void close() {
		try {
			if (socket != null)
				socket.close();
		} catch (IOException e) {
			/* the descriptor is gone all the same */
		}
		socket = null;
		client.selector.wakeup();
	}
}
