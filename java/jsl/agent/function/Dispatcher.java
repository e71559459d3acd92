/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.call.StreamHost;
import jsl.agent.call.Upload;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * Distributes the runner's frames: it admits calls in their order as places become free, and
 * delivers the frames of streams to their calls.
 *
 * The thread that asks for the next call, the taker, reads the pipe itself, so neither a call nor a
 * message needs a second thread. While the taker runs a handler or waits for a place, further calls
 * can wait in the pipe, but the frames of streams cannot. A spare thread reads during that time, if
 * a stream is open.
 *
 * The monitor of @out guards all fields.
 */
final class Dispatcher implements StreamHost {
	private final Instance instance;
	private final FrameWriter out;
	private final CallReader reader;
	private final ThreadGroup group = Thread.currentThread().getThreadGroup();
	private final Queue<Call> waiting = new LinkedList<>(); /* the runner limits their number */
	private final Map<Integer, Call> streamed = new HashMap<>();
	private int freePlaces;
	private boolean isReading; /* a thread owns the reader */
	private boolean takerCanRead;
	private boolean takerWaits;
	private Thread spare; /* null until it is needed, like the timer */
	private EventTimer timer;
	private int threads;

	private final class SpareReader implements Runnable {
		@Override
		public void run() {
			for (;;)
				standIn();
		}
	}

	/** A thread without which the instance cannot continue. */
	private final class Helper extends Thread {
		Helper(Runnable task, String name) {
			super(group, task, name, 0, false);
			setDaemon(true);
			setContextClassLoader(ClassLoader.getSystemClassLoader());
		}

		@Override
		public void run() {
			try {
				super.run();
			} catch (Throwable e) {
				instance.end(e);
			}
		}
	}

	Dispatcher(Instance instance, InputStream in, FrameWriter out, int concurrency) {
		this.instance = instance;
		this.out = out;
		reader = new CallReader(in, out);
		freePlaces = concurrency;
	}

	/**
	 * Wait for the next call and its place. If a further frame has come, answers wait for each
	 * other. Only one thread is the taker at a time.
	 *
	 * @param returnsSoon the caller does not block before it asks again
	 */
	Call next(boolean returnsSoon) {
		Call arrived = null;

		for (boolean hasRead = false;; hasRead = true) {
			synchronized (out) {
				Call call;

				if (hasRead)
					endRead(arrived);
				call = awaitCallOrReader();
				if (call != null) {
					if (!isReading && reader.hasMore())
						out.hold();
					setTakerCanRead(returnsSoon);
					return call;
				}
				isReading = true;
			}
			arrived = read();
		}
	}

	/** Returns an admitted call, or null when the taker should read. */
	private Call awaitCallOrReader() {
		for (;;) {
			Call call = admit();

			if (call != null)
				return call;
			setTakerCanRead(waiting.isEmpty());
			if (takerCanRead && !isReading)
				return null;
			out.release();
			takerWaits = true;
			try {
				out.wait();
			} catch (InterruptedException e) {
				/* only the function can have done this */
			}
			takerWaits = false;
		}
	}

	private void wakeTaker() {
		if (takerWaits)
			out.notifyAll();
	}

	private void setTakerCanRead(boolean canRead) {
		takerCanRead = canRead;
		if (needsSpare())
			LockSupport.unpark(spare);
	}

	private boolean needsSpare() {
		return !takerCanRead && !isReading && !streamed.isEmpty();
	}

	/** The spare thread reads one frame, or sleeps until it may be needed. */
	private void standIn() {
		boolean isNeeded;
		Call arrived;

		synchronized (out) {
			isNeeded = needsSpare();
			isReading |= isNeeded;
		}
		if (!isNeeded) {
			LockSupport.park();
			Thread.interrupted(); /* or park() would return at once for ever */
			return;
		}
		arrived = read();
		synchronized (out) {
			endRead(arrived);
			if (takerCanRead)
				wakeTaker();
		}
	}

	/** Read one frame, without the monitor. Returns its call if it is a CALL. */
	private Call read() {
		try {
			int type = reader.next();

			if (type == Frame.CALL)
				return readCall();
			if (type == Frame.SYNC)
				instance.sync(reader.id());
			else if (type == Frame.PREPARE)
				instance.prepareForSleep(reader);
			else if (type == Frame.EXIT)
				instance.exit();
			else
				deliver(type);
		} catch (EOFException e) {
			instance.inputEnded();
		} catch (IOException e) {
			instance.end(e);
		}
		return null;
	}

	private Call readCall() throws IOException {
		try {
			Call call = reader.readCall(instance);

			call.streams = this;
			if (call.has(Frame.CALL_FOLLOWS))
				call.upload = new Upload(call);
			return call;
		} catch (OutOfMemoryError e) {
			instance.lost(reader.id(), e);
			return null;
		}
	}

	/** Give up the reader, and queue the call that has @arrived, if any. */
	private void endRead(Call arrived) {
		isReading = false;
		if (arrived == null)
			return;
		try {
			if (arrived.upload != null)
				register(arrived);
			waiting.add(arrived);
		} catch (OutOfMemoryError e) {
			forget(arrived);
			instance.lost(arrived.id, e);
		}
	}

	/** Pass the current frame to its streamed call, unless that has ended. */
	private void deliver(int type) throws IOException {
		Call call = find(type);

		if (call == null)
			return;
		try {
			if (type == Frame.DATA)
				reader.readData(call);
			else if (type == Frame.WINDOW)
				call.receiveCredit(reader.readNumber());
			else if (type == Frame.END)
				call.receiveEnd();
			else if (type == Frame.CANCEL)
				call.cancel();
		} catch (OutOfMemoryError e) {
			call.damage(Failure.NO_MEMORY);
		}
		call.wake();
	}

	/** Find the call of the current frame, and apply what its @type means for admission. */
	private Call find(int type) {
		synchronized (out) {
			Call call = streamed.get(reader.id());

			if (call != null && type == Frame.DETACH) {
				call.isDetached = true;
				freePlace(call);
			} else if (type == Frame.CANCEL) {
				waiting.remove(call); /* or it could be skipped, and so end twice */
			}
			return call;
		}
	}

	/** Take the oldest waiting call if it can start now. Calls that are too late are skipped. */
	private Call admit() {
		for (Call call; (call = waiting.peek()) != null && (freePlaces > 0 || call.isDetached);) {
			waiting.remove();
			if (!call.hasDeadline || !isTooLate(call)) {
				call.hasPlace = !call.isDetached;
				if (call.hasPlace)
					freePlaces--;
				return call;
			}
			out.signal(Frame.SKIPPED, call.id);
			forget(call);
		}
		return null;
	}

	/**
	 * The answers leave before the clock is read. So if the runner has seen no place become
	 * free by the deadline, it knows that @call never runs.
	 */
	private boolean isTooLate(Call call) {
		out.flush();
		return instance.isDamaged() || System.nanoTime() - call.startByNs > 0;
	}

	/** The caller has sent the last frame of @call, and still holds the monitor. */
	void forget(Call call) {
		if (call.key != null)
			streamed.remove(call.key);
		freePlace(call);
	}

	private void freePlace(Call call) {
		if (call.hasPlace)
			freePlaces++;
		call.hasPlace = false;
		if (!takerCanRead)
			wakeTaker();
	}

	/** The number of threads that have been started here. The caller holds the monitor. */
	int threads() {
		return threads;
	}

	private Thread start(Runnable task, String name) {
		Thread helper = new Helper(task, name);

		helper.start();
		threads++;
		return helper;
	}

	@Override
	public FrameWriter frames() {
		return out;
	}

	@Override
	public void register(Call call) {
		synchronized (out) {
			if (spare == null)
				spare = start(new SpareReader(), "jsl-streams");
			call.key = call.id;
			streamed.put(call.key, call);
			if (needsSpare())
				LockSupport.unpark(spare);
		}
	}

	@Override
	public void watch(Call call) {
		synchronized (out) {
			if (timer == null) {
				EventTimer created = new EventTimer();

				start(created, "jsl-events");
				timer = created;
			}
			timer.add(call);
		}
	}

	@Override
	public void finished(Call call) {
		synchronized (out) {
			out.signal(Frame.FINISHED, call.id);
			forget(call);
		}
	}
}
