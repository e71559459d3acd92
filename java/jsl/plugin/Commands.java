/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** What the program and the Maven plugin can do. A name that is null is taken from jsl.json. */
public final class Commands {
	private static final int FIRST_LOG_LINES = 100;
	private static final int PAGE_LINES = 1000; /* the most that a gateway sends */

	private interface Work {
		void run() throws Failure, IOException, InterruptedException;
	}

	private final Gateway gateway;
	private final Output out;

	public Commands(Target target, Output out) throws Failure {
		this.gateway = new Gateway(target, out);
		this.out = out;
	}

	private static void run(Work work) throws Failure {
		try {
			work.run();
		} catch (IOException e) {
			throw new Failure("cannot read or pack the files of the project: " + e);
		} catch (InvalidPathException e) {
			throw new Failure(e.getMessage() + "; rename it, or on Linux set LC_ALL=C.UTF-8");
		} catch (InterruptedException e) {
			Thread.currentThread().interrupt();
			throw new Failure("interrupted; a change may still take effect");
		}
	}

	public void deploy(Path directory, String name, boolean force) throws Failure {
		run(() -> new Release(gateway, new Project(directory, name, gateway, out), out).run(force));
	}

	/** Prints the newest lines of the log, and with @follow all later ones. */
	public void logs(Path directory, String name, boolean follow) throws Failure {
		run(() -> printLog(
			name != null ? name : new Project(directory, null, gateway, out).name(), follow));
	}

	private void printLog(String name, boolean follow) throws Failure, InterruptedException {
		String path = "/functions/" + Gateway.escape(name) + "/logs?limit=";
		String query = String.valueOf(FIRST_LOG_LINES);
		boolean hadGap = false;

		do {
			Gateway.Response response = gateway.send(gateway.request(path + query));
			Value page = response.body;
			boolean hasGap =
				page.text("missed").equals("true") || !page.text("unreachable").equals("0");

			if (response.status != 200 || !page.get("lines").exists())
				throw gateway.refusal(response, name);
			if (hasGap && !hadGap)
				out.warn("lines may be missing: a worker has dropped them, or has not answered");
			hadGap = hasGap;
			page.list("lines").forEach(this::printEntry);
			query = PAGE_LINES + "&since=" + Gateway.escape(page.text("next"));
			if (follow && !page.text("more").equals("true"))
				TimeUnit.SECONDS.sleep(1);
		} while (follow);
	}

	/** Each line of the text gets the prefix, so that no text can pose as another entry. */
	private void printEntry(Value entry) {
		String prefix =
			entry.text("time") + " @" + entry.text("version") + " " + entry.text("kind");

		for (String line : entry.text("text").split("\r?\n", -1))
			out.info(prefix + ": " + line);
	}
}
