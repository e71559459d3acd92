/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

/**
 * The main thread of a program. CallerClass writes a subclass for each program, in the
 * package of its entry point. Its run() calls the entry point and the methods here.
 */
public abstract class MainThread extends Thread {
	private final Launch launch;
	private final long number = Thread.currentThread().getId();

	/** Called in Java's own main thread, which then only waits. @launch is the Launch. */
	protected MainThread(Object launch) {
		super(((Launch)launch).group, "main");
		this.launch = (Launch)launch;
	}

	/** The constructor returned @target; null for a static method. */
	protected final void created(Object target) {
		launch.target = target;
		launch.created = true;
	}

	protected final Object target() {
		return launch.target;
	}

	protected final String[] args() {
		return launch.args;
	}

	protected final void returned(Object value) {
		launch.returned = value;
	}

	protected final void threw(Throwable thrown) {
		launch.<RuntimeException>threw(thrown);
	}

	/** The number of Java's own main thread, which depends on the version. */
	@Override
	public long getId() {
		return number;
	}

	/** Since Java 19 the text begins with the number. */
	@Override
	public String toString() {
		String text = super.toString();

		return text.startsWith("Thread[#")
			? "Thread[#" + number + text.substring(text.indexOf(',')) : text;
	}
}
