/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.server;

import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The TCP sockets of this JVM, from the kernel's tables in /proc. A look takes milliseconds, so
 * a usual call needs none.
 */
final class Sockets {
	/** The kernel picks ports from here on, so they differ with each start. */
	static final int FIRST_EPHEMERAL_PORT = 32768;

	private static final String[] TABLES = {"/proc/self/net/tcp", "/proc/self/net/tcp6"};
	/* The columns of a row. Addresses and queues are pairs with a colon. */
	private static final int LOCAL = 1;
	private static final int REMOTE = 2;
	private static final int STATE = 3;
	private static final int QUEUES = 4;
	private static final int INODE = 9;
	private static final String ESTABLISHED = "01";
	private static final String LISTEN = "0A";

	private Sockets() {
	}

	/** The ports on which this JVM listens. The listeners of the relay do not count. */
	static SortedSet<Integer> listeningPorts() {
		SortedSet<Integer> ports = new TreeSet<>();
		Set<String> own = descriptors();

		for (String[] row : rows())
			if (row[STATE].equals(LISTEN) && own.contains("socket:[" + row[INODE] + "]"))
				ports.add(second(row[LOCAL]));
		return ports;
	}

	/** True if the sandbox has a connection, or the remains of a recent connection. */
	static boolean hasConnection() {
		for (String[] row : rows())
			if (!row[STATE].equals(LISTEN))
				return true;
		return false;
	}

	static boolean hasOpenConnection() {
		for (String[] row : rows())
			if (row[STATE].equals(ESTABLISHED))
				return true;
		return false;
	}

	/** True if bytes from @client wait in the socket at its other end. */
	static boolean hasUnread(Socket client) {
		for (String[] row : rows())
			if (second(row[LOCAL]) == client.getPort() && isAddressOf(client, row[REMOTE]))
				return second(row[QUEUES]) > 0;
		return false;
	}

	/** The agent's source addresses share their ports, but differ in their last four bytes. */
	private static boolean isAddressOf(Socket client, String pair) {
		ByteBuffer address = ByteBuffer.wrap(client.getLocalAddress().getAddress());
		int end = address.order(ByteOrder.nativeOrder()).getInt(address.limit() - Integer.BYTES);
		int colon = pair.indexOf(':');

		return second(pair) == client.getLocalPort() &&
			Integer.parseUnsignedInt(pair, colon - 2 * Integer.BYTES, colon, 16) == end;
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
