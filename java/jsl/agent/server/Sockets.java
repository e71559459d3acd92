/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The TCP sockets of this JVM, from the kernel's tables in /proc. A look takes milliseconds, so
 * a usual call needs none.
 */
final class Sockets {
	private static final String[] TABLES = {"/proc/self/net/tcp", "/proc/self/net/tcp6"};
	/* The columns of a row. Addresses and queues are pairs with a colon. */
	private static final int LOCAL = 1;
	private static final int REMOTE = 2;
	private static final int STATE = 3;
	private static final int QUEUES = 4;
	private static final int INODE = 9;
	private static final String LISTEN = "0A";

	private Sockets() {
	}

	/** A port on which this JVM listens, or 0. The listeners of the relay do not count. */
	static int listeningPort() {
		Set<String> own = descriptors();

		for (String[] row : rows())
			if (row[STATE].equals(LISTEN) && own.contains("socket:[" + row[INODE] + "]"))
				return second(row[LOCAL]);
		return 0;
	}

	/** True if bytes from the port @client wait in the socket of the port @server. */
	static boolean hasUnread(int server, int client) {
		for (String[] row : rows())
			if (second(row[LOCAL]) == server && second(row[REMOTE]) == client)
				return second(row[QUEUES]) > 0;
		return false;
	}

	private static int second(String pair) {
		return Integer.parseUnsignedInt(pair.substring(pair.indexOf(':') + 1), 16);
	}

	private static List<String[]> rows() {
		List<String[]> rows = new ArrayList<>();

		for (String table : TABLES) {
			try {
				List<String> lines = Files.readAllLines(Path.of(table));

				for (int i = 1; i < lines.size(); i++) /* the first has the headings */
					rows.add(lines.get(i).trim().split(" +"));
			} catch (IOException e) {
				/* a kernel without IPv6 */
			}
		}
		return rows;
	}

	private static Set<String> descriptors() {
		File[] links = new File("/proc/self/fd").listFiles();
		Set<String> targets = new HashSet<>();

		for (int i = 0; links != null && i < links.length; i++) {
			try {
				targets.add(Files.readSymbolicLink(links[i].toPath()).toString());
			} catch (IOException e) {
				/* it has been closed */
			}
		}
		return targets;
	}
}
