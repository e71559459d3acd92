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
import jsl.agent.call.Response;
import jsl.agent.jvm.Pauses;
import jsl.agent.protocol.Frame;

/**
 * One connection to the server, with one request at a time. The monitor guards its fields.
 *
 * W13: a server may close a kept connection just when a request goes out. That request is sent
 * again on a new connection, but only if the kernel shows that the server has left it unread.
 * A server reads a small request as a whole, so it cannot have acted on a part of it. A reset
 * shows unread bytes too, because the sandbox of a server ignores SO_LINGER.
 *
 * A streamed response is read only as far as it has credit. The rest stays in the socket, so a slow
 * client blocks the server's writes, and needs no buffer here.
 */
final class ServerLink implements Call.Listener {
	private static final Failure TIMED_OUT = new Failure(Frame.RUN_TIMED_OUT, "");

	long idleSinceNs; /* the client's list guards it */
	boolean isRemote; /* as all its requests are; constant after connect() */
	private final ServerClient client;
	private final ServerAnswer answer = new ServerAnswer();
	private SocketChannel socket; /* null: closed */
	private SelectionKey key;
	private ServerRequest request; /* null: idle */
	private ServerUpload upload; /* null until a stream follows the request */
	private Response response; /* null until the head has arrived */
	private boolean isReused;
	private boolean cannotWrite;
	private boolean isHalfClosed; /* the server has ended its side of a tunnel */

	ServerLink(ServerClient client) {
		this.client = client;
	}

	/** Open the connection for @first. */
	synchronized void connect(ServerRequest first) {
		take(first);
		isRemote = first.isRemote;
		try {
			socket = SocketChannel.open();
			socket.configureBlocking(false);
			socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
			if (isRemote)
				socket.bind(Origin.remote(client.address));
			socket.connect(client.address);
			key = socket.register(client.selector, SelectionKey.OP_CONNECT, this);
			if (socket.finishConnect())
				advance();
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
		if (advance())
			client.selector.wakeup();
		return true;
	}

	private void take(ServerRequest next) {
		request = next;
		next.rewind();
		next.call.listener = this;
		answer.reset(next.call.method.equals("HEAD"), next.call.has(Frame.CALL_WEBSOCKET),
			next.call.responseMax());
	}

	@Override
	public synchronized void changed(Call call) {
		if (request == null || request.call != call)
			return;
		try {
			if (!call.isAlive())
				end();
			else if (socket.isConnected() && advance())
				client.selector.wakeup();
		} catch (OutOfMemoryError e) {
			lackMemory();
		}
	}

	/**
	 * Write what can be written, and choose the events to wait for. The server may answer before it
	 * has the whole request, so reading never waits for writing. Returns true if there is a new
	 * event, which a sleeping selector does not know yet.
	 */
	private boolean advance() {
		int events = request.call.isAlive() && write() ? SelectionKey.OP_WRITE : 0;
		int before = key.interestOps();

		if (!request.call.isAlive()) {
			end();
			return false;
		}
		if (room() > 0)
			events |= SelectionKey.OP_READ;
		if (isStreaming() && request.isSent())
			request.release();
		key.interestOps(events);
		return (events & ~before) != 0;
	}

	/** Returns true if the socket is too full for the rest. */
	private boolean write() {
		try {
			if (!cannotWrite)
				request.writeTo(socket);
		} catch (IOException e) {
			cannotWrite = true; /* the next read gets the answer, or the end */
		}
		if (!request.isSent())
			return !cannotWrite;
		if (upload == null && (request.hasStreamedBody() || isTunnel()))
			upload = new ServerUpload(request.call, socket);
		return upload != null && upload.write();
	}

	/** How many bytes may be read now. */
	private int room() {
		return isHalfClosed ? 0 : response == null ? Frame.DATA_MAX : response.room();
	}

	private boolean isStreaming() {
		return response != null && response.isStreaming();
	}

	private boolean isTunnel() {
		return response != null && response.isTunnel();
	}

	/**
	 * Fail the call if it has taken @wallNs. Returns the time after which this call or a later one
	 * can be due. The runner limits the time of streamed calls.
	 */
	synchronized long timeOut(long nowNs, long wallNs) {
		long leftNs = request == null || request.call.upload != null || isStreaming() ? wallNs
			: request.beganNs + wallNs - nowNs;

		if (leftNs <= 0)
			leftNs += Pauses.since(request.beganNs);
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
			if (key.isConnectable() && !finishConnect())
				return;
			if (key.isWritable() && upload != null)
				upload.resume();
			if (key.isReadable())
				read(input);
			if (request != null)
				advance();
		} catch (ServerAnswer.TooLong e) {
			end().fail(new Failure(Frame.RUN_TOO_LONG, e.getMessage()));
		} catch (ProtocolException e) {
			end().fail(new Failure(Frame.RUN_NO_ANSWER, e.getMessage()));
		} catch (OutOfMemoryError e) {
			lackMemory();
		}
	}

	/** Relay what a WebSocket has in its socket, and end the server's half of it. */
	synchronized void endTunnel(ByteBuffer input) {
		if (!isTunnel() || isHalfClosed)
			return;
		try {
			while (socket.read(input.clear().limit(room())) > 0)
				response.offer(input.array(), 0, input.position());
		} catch (IOException e) {
			/* the server has reset the connection, so there is nothing more */
		}
		ended(false);
	}

	private void lackMemory() {
		if (request != null)
			end().damage(Failure.NO_MEMORY);
	}

	private boolean finishConnect() {
		try {
			return socket.finishConnect();
		} catch (IOException e) {
			notConnected(e);
			return false;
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
			n = socket.read(input.clear().limit(room()));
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
			parse(input);
		}
	}

	private void parse(ByteBuffer input) throws ProtocolException {
		boolean hasExcess = answer.add(input.array(), input.position()) < input.position() ||
			answer.isWhole() && !input.hasRemaining() && hasMoreInput();

		if (hasExcess && isStreaming() && answer.length() != Call.UNKNOWN_LENGTH)
			throw new ProtocolException("The server's answer is longer than its Content-Length");
		if (response == null && answer.hasHead())
			respond();
		if (response != null)
			response.offer(input.array(), 0, answer.decoded());
		if (answer.isWhole()) {
			deliver(!hasExcess && answer.keepsConnection() && isRequestSent());
			return;
		}
		if (response != null)
			response.flush();
		if (!isTunnel() && input.hasRemaining())
			acknowledge();
	}

	private void respond() {
		byte[] headers = answer.headers();

		if (answer.hasLocation())
			headers = Redirect.adapt(request.call, headers);
		response = request.call.respond(answer.code(), headers, answer.length());
	}

	private boolean hasMoreInput() {
		try {
			return socket.read(ByteBuffer.allocate(1)) > 0;
		} catch (IOException e) {
			return false;
		}
	}

	/** The response can overtake the call of changed() that follows the last bytes of an upload. */
	private boolean isRequestSent() {
		return request.isSent() && (upload == null || !upload.write() && upload.isSent());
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

		if (!isReset && isTunnel()) {
			isHalfClosed = true;
			response.end();
		} else if (!isReset && answer.endsAtClose() && !mayHideReset()) {
			deliver(false);
		} else if (isReused && !answer.hasBegun() && (isReset || isUnread())) {
			end();
			new ServerLink(client).connect(open);
		} else {
			end().fail(new Failure(Frame.RUN_NO_ANSWER, "The server closed the connection " +
				(answer.hasBegun() ? "in the middle of its answer" : "without an answer")));
		}
	}

	/** The kernel reports a reset only once, so after a failed write it looks like a close. */
	private boolean mayHideReset() {
		return upload != null ? upload.hasFailed() : cannotWrite && isStreaming();
	}

	/**
	 * The server's socket still has the request, or it has been closed without reading it. Then
	 * the kernel has reset the connection, which only a write shows.
	 */
	private boolean isUnread() {
		if (!request.isSent() || Sockets.hasUnread(socket.socket()))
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
		Response complete = response;

		clear();
		if (keeps) {
			key.interestOps(SelectionKey.OP_READ);
			client.keep(this);
		} else {
			close();
		}
		complete.end();
	}

	private void clear() {
		request = null;
		upload = null;
		response = null;
	}

	/** Close the connection. Returns its call. */
	private Call end() {
		Call call = request.call;

		clear();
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
