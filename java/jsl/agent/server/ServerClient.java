/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Consumer;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Passes calls to a server in this JVM, over connections that it keeps. Two threads do all the
 * work, and no socket blocks them. The thread that reads a call also writes its request. The
 * collector reads all answers, and sends those of one pass with one write. Streams are served
 * in the same way, so they need no threads of their own.
 *
 * There are never more connections than calls have been open at once.
 */
public final class ServerClient implements Consumer<SelectionKey> {
	/** Servers close idle connections after seconds. A request must not cross that close. */
	private static final long IDLE_MAX_NS = 1_000_000_000;

	final InetSocketAddress address;
	final Selector selector = Selector.open();
	private final FrameWriter out;
	private final ByteBuffer input = ByteBuffer.allocate(Frame.DATA_MAX); /* of the collector */
	/** A stack, so that few connections stay warm. Its monitor guards it. */
	private final ArrayDeque<ServerLink> idle = new ArrayDeque<>();
	private final long wallNs;
	private final boolean hasRemoteClients;
	private long dueNs = System.nanoTime(); /* no call times out earlier; of the collector */
	private volatile boolean isClosed;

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
				while (!isClosed) {
					selector.select(ServerClient.this, selectMs());
					out.release();
					Thread.interrupted(); /* or select() would return at once for ever */
				}
				closeIdleConnections();
			} catch (Throwable e) {
				host.end(e);
			}
		}
	}

	ServerClient(InetSocketAddress address, Server.Host host, Deployment deployment)
			throws IOException {
		this.address = address;
		wallNs = Integer.toUnsignedLong(deployment.wallMs) * 1_000_000;
		hasRemoteClients = deployment.hasRemoteClients;
		out = host.frames();
		new Collector(host).start();
	}

	/** Send @call to the server. It ends later, unless it fails at once. */
	public void pass(Call call) {
		try {
			send(new ServerRequest(call, hasRemoteClients && !Origin.isLocal(call.headers)));
		} catch (ServerRequest.Invalid e) {
			call.fail(new Failure(Frame.RUN_NO_ANSWER, e.getMessage()));
		} catch (OutOfMemoryError e) {
			call.damage(Failure.NO_MEMORY);
		}
	}

	/**
	 * A large or streamed request gets a new connection, because it could not be sent again; see
	 * ServerLink. An idle one is closed for it: a server with one thread may be waiting there.
	 * The same applies if all idle connections have the wrong source address.
	 */
	private void send(ServerRequest request) {
		for (ServerLink link; (link = takeIdleFor(request)) != null;) {
			if (!request.isSmall() || link.isRemote != request.isRemote) {
				link.close();
				break;
			}
			if (request.beganNs - link.idleSinceNs > IDLE_MAX_NS)
				link.close();
			else if (link.reuse(request))
				return;
		}
		new ServerLink(this).connect(request);
	}

	/** Close the kept connections, which the server would time out at the moment of a wake. */
	public void closeIdleConnections() {
		for (ServerLink link; (link = takeIdle()) != null;)
			link.close();
	}

	/**
	 * The last call has ended. This ends the collector, because an exiting JVM would wait 300 ms
	 * for a thread in select().
	 */
	public void close() {
		isClosed = true;
		selector.wakeup();
	}

	/** Prefers a connection with the source address that @request needs. */
	private ServerLink takeIdleFor(ServerRequest request) {
		synchronized (idle) {
			for (Iterator<ServerLink> it = idle.descendingIterator(); it.hasNext();) {
				ServerLink link = it.next();

				if (link.isRemote == request.isRemote) {
					it.remove();
					return link;
				}
			}
			return idle.pollLast();
		}
	}

	private ServerLink takeIdle() {
		synchronized (idle) {
			return idle.pollLast();
		}
	}

	/** The JVM is about to halt, which would lose what the server has just written. */
	void endTunnels() {
		ByteBuffer rest = ByteBuffer.allocate(Frame.DATA_MAX);

		for (SelectionKey key : selector.keys())
			((ServerLink)key.attachment()).endTunnel(rest);
		out.flush();
	}

	/** Serve the timers. Returns the timeout for select(); a new connection ends the wait. */
	private long selectMs() {
		long nowNs = System.nanoTime();
		long leftNs = Math.min(closeIdle(nowNs), timeOutCalls(nowNs));

		return selector.keys().isEmpty() ? 0 : leftNs / 1_000_000 + 1;
	}

	/** W6: fail the calls that have reached wall_ms. Returns the time until the next check. */
	private long timeOutCalls(long nowNs) {
		long leftNs = wallNs;

		if (dueNs - nowNs > 0)
			return dueNs - nowNs;
		for (SelectionKey key : selector.keys())
			leftNs = Math.min(leftNs, ((ServerLink)key.attachment()).timeOut(nowNs, wallNs));
		out.release();
		dueNs = nowNs + leftNs;
		return leftNs;
	}

	/**
	 * Close the connections that have been idle for too long, because each may hold a thread of
	 * the server. Returns the time until the next is due.
	 */
	private long closeIdle(long nowNs) {
		for (;;) {
			ServerLink oldest;
			long leftNs;

			synchronized (idle) {
				oldest = idle.peekFirst();
				if (oldest == null)
					return Long.MAX_VALUE;
				leftNs = oldest.idleSinceNs + IDLE_MAX_NS - nowNs;
				if (leftNs > 0)
					return leftNs;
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
