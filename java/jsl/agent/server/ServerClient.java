/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Passes calls to a server in this JVM, over connections that it keeps. Two threads do all the
 * work, and no socket blocks them. The thread that reads a call also writes its request. The
 * collector reads all answers, and sends those of one pass with one write.
 *
 * There are never more connections than calls have been open at once.
 */
public final class ServerClient implements Consumer<SelectionKey> {
	/** Servers close idle connections after seconds. A request must not cross that close. */
	private static final long IDLE_MAX_NS = 1_000_000_000;
	private static final int READ_MAX = 64 << 10;

	final InetSocketAddress address;
	final Selector selector = Selector.open();
	private final FrameWriter out;
	private final ByteBuffer input = ByteBuffer.allocate(READ_MAX); /* of the collector */
	/** A stack, so that few connections stay warm. Its monitor guards it. */
	private final ArrayDeque<ServerLink> idle = new ArrayDeque<>();

	private final class Collector extends Thread {
		private final Server.Host host;

		Collector(Server.Host host) {
			super("jsl-answers");
			setDaemon(true);
			this.host = host;
		}

		@Override
		public void run() {
			try {
				for (;;) {
					selector.select(ServerClient.this, expire());
					out.release();
					Thread.interrupted(); /* or select() would return at once for ever */
				}
			} catch (Throwable e) {
				host.end(e);
			}
		}
	}

	ServerClient(InetSocketAddress address, Server.Host host) throws IOException {
		this.address = address;
		out = host.frames();
		new Collector(host).start();
	}

	/** Send @call to the server. It ends later, unless it fails at once. */
	public void pass(Call call) {
		try {
			send(new ServerRequest(call));
		} catch (ServerRequest.Invalid e) {
			call.fail(new Failure(Frame.RUN_NO_ANSWER, e.getMessage()));
		} catch (OutOfMemoryError e) {
			call.damage(Failure.NO_MEMORY);
		}
	}

	/**
	 * A large request gets a new connection, because it could not be sent again; see ServerLink.
	 * An idle one is closed for it: a server with one thread may be waiting there.
	 */
	private void send(ServerRequest request) {
		long nowNs = System.nanoTime();

		for (ServerLink link; (link = takeIdle()) != null;) {
			if (!request.isSmall()) {
				link.close();
				break;
			}
			if (nowNs - link.idleSinceNs > IDLE_MAX_NS)
				link.close();
			else if (link.reuse(request))
				return;
		}
		new ServerLink(this).connect(request);
	}

	private ServerLink takeIdle() {
		synchronized (idle) {
			return idle.pollLast();
		}
	}

	/**
	 * Close the connections that have been idle for too long, because each may hold a thread of
	 * the server. Returns the milliseconds until the next is due, or 0 if none is idle.
	 */
	private long expire() {
		for (;;) {
			ServerLink oldest;
			long leftNs;

			synchronized (idle) {
				oldest = idle.peekFirst();
				if (oldest == null)
					return 0;
				leftNs = oldest.idleSinceNs + IDLE_MAX_NS - System.nanoTime();
				if (leftNs > 0)
					return leftNs / 1_000_000 + 1;
				idle.removeFirst();
			}
			oldest.close();
		}
	}

	void keep(ServerLink link) {
		link.idleSinceNs = System.nanoTime();
		synchronized (idle) {
			idle.addLast(link);
		}
	}

	void forget(ServerLink link) {
		synchronized (idle) {
			idle.remove(link);
		}
	}

	@Override
	public void accept(SelectionKey key) {
		out.hold();
		((ServerLink)key.attachment()).ready(input);
	}
}
