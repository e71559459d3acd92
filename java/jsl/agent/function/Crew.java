/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import java.util.concurrent.locks.LockSupport;
import jsl.agent.call.Call;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.FrameWriter;

/**
 * The threads of an instance, as leader and followers. Only the leader reads calls, and it
 * runs each call itself. So a short call costs no switch of threads, and several answers can
 * share one write.
 *
 * One follower, the deputy, watches the leader. If a call lasts for a whole tick, the deputy
 * becomes the leader. While calls are slow on average, the leader hands over before each
 * call. The deputy sleeps without a timer while no calls come.
 *
 * Threads start when they are needed. With a size of 1 there is never a deputy. The monitor
 * guards all fields.
 */
final class Crew {
	private static final long TICK_NS = 1_000_000;
	/** Calls are slow if they take longer on average. A hand-over is cheap beside that. */
	private static final long SHORT_NS = 50_000;
	/** One call adds a tick at most, so a pause of the whole JVM changes little. */
	private static final long DEBT_SLOW_NS = 2 * TICK_NS;
	private static final long DEBT_MAX_NS = 8 * TICK_NS;

	private final Instance instance;
	private final FrameWriter out;
	private final ThreadGroup group = Thread.currentThread().getThreadGroup();
	private final Member[] members;
	private int size; /* the most threads */
	private int started;
	private Member leader; /* null: all threads run calls, and the first to finish leads */
	private Member deputy; /* may be null */
	private Member idle; /* a stack, so that few threads stay warm */
	private boolean leaderIsBusy; /* it runs a call, and the deputy may replace it */
	private boolean ticking;
	private long begun; /* calls */
	private long begunAtTick;
	private long debtNs; /* by how much the recent calls were longer than SHORT_NS */
	private boolean owesSync;
	private int syncId;

	/** A thread that serves calls. */
	final class Member extends Thread {
		Call call; /* the one that it runs, or null; this thread reads it without the monitor */
		private Member nextIdle;

		private Member(int number) {
			super(group, null, "handler-" + number, 0, false);
			setDaemon(false);
			setPriority(NORM_PRIORITY);
			setContextClassLoader(ClassLoader.getSystemClassLoader());
		}

		@Override
		public void run() {
			try {
				for (;;) {
					follow(this);
					while (serveOne(this))
						continue;
				}
			} catch (Throwable e) {
				instance.end(e);
			}
		}
	}

	Crew(Instance instance, FrameWriter out, int size) {
		this.instance = instance;
		this.out = out;
		this.size = size;
		members = new Member[size];
	}

	synchronized void start() {
		leader = new Member(1);
		members[started++] = leader;
		leader.start();
	}

	synchronized int threads() {
		return started;
	}

	/** W7: tell the runner when no handler is running on after the end of its call. */
	synchronized void sync(int id) {
		syncId = id;
		owesSync = true;
		respondToSync();
	}

	private void respondToSync() {
		for (int i = 0; i < started; i++)
			if (members[i].call != null && members[i].call.hasEnded())
				return;
		owesSync = false;
		out.signal(Frame.SYNCED, syncId);
		out.flush();
	}

	/** Read a call and run it. Returns true if @self leads afterwards. */
	private boolean serveOne(Member self) throws Throwable {
		Call call = instance.next();
		long startNs;

		if (!begin(self, call))
			out.release();
		startNs = System.nanoTime();
		instance.run(call);
		Thread.interrupted(); /* the next call starts afresh */
		return finish(self, System.nanoTime() - startNs);
	}

	/** The leader begins a call. Returns true if another thread will send held answers. */
	private synchronized boolean begin(Member self, Call call) {
		self.call = call;
		begun++;
		if (deputy == null && !appoint()) {
			leader = null;
			return false;
		}
		if (debtNs > DEBT_SLOW_NS) {
			promote();
			LockSupport.unpark(leader);
			return true;
		}
		leaderIsBusy = true;
		if (!ticking)
			LockSupport.unpark(deputy);
		ticking = true;
		return true;
	}

	/** Find a deputy. Returns false if all threads are busy. */
	private boolean appoint() {
		if (idle != null) {
			deputy = idle;
			idle = deputy.nextIdle;
		} else if (started < size) {
			try {
				Member member = new Member(started + 1);

				member.start();
				deputy = member;
				members[started++] = member;
			} catch (OutOfMemoryError e) {
				size = started; /* the handler has used up the threads or the heap */
			}
		}
		return deputy != null;
	}

	private void promote() {
		leader = deputy;
		deputy = null;
		leaderIsBusy = false;
		ticking = false;
	}

	/** @self has run a call. Returns true if it leads now. */
	private synchronized boolean finish(Member self, long tookNs) {
		self.call = null;
		if (owesSync)
			respondToSync();
		debtNs += Math.min(tookNs, TICK_NS) - SHORT_NS;
		debtNs = Math.max(0, Math.min(debtNs, DEBT_MAX_NS));
		if (leader == null || leader == self) {
			leader = self;
			leaderIsBusy = false;
			return true;
		}
		self.nextIdle = idle;
		idle = self;
		return false;
	}

	/** Wait until @self leads. */
	private void follow(Member self) {
		for (;;) {
			boolean watches;

			synchronized (this) {
				if (deputy == self && ticking)
					tick();
				if (leader == self)
					break;
				watches = deputy == self && ticking;
			}
			if (watches) {
				out.flush();
				LockSupport.parkNanos(TICK_NS);
			} else {
				LockSupport.park();
			}
			Thread.interrupted(); /* or park() would return at once for ever */
		}
		out.flush();
	}

	private void tick() {
		if (begun != begunAtTick)
			begunAtTick = begun;
		else if (leaderIsBusy)
			promote();
		else
			ticking = false;
	}
}
