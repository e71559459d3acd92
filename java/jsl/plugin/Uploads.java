/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;

/**
 * Stores files in the cluster, unless it has them. The request names the hash, so the gateway
 * refuses a file that has changed since it was hashed.
 */
final class Uploads {
	private static final int STALL_S = 90;
	private static final int PROGRESS_S = 3;
	private static final double KIB = 1 << 10;
	private static final double MIB = 1 << 20;

	private final Gateway gateway;
	private final Output out;
	private final boolean skipsKnown;

	Uploads(Gateway gateway, Output out, boolean skipsKnown) {
		this.gateway = gateway;
		this.out = out;
		this.skipsKnown = skipsKnown;
	}

	private static String hashOf(Path file) throws IOException {
		try {
			MessageDigest digest = MessageDigest.getInstance("SHA-256");

			Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
			return String.format("%064x", new BigInteger(1, digest.digest()));
		} catch (NoSuchAlgorithmException e) {
			throw new AssertionError("every JDK has SHA-256", e);
		}
	}

	private static String sizeOf(long bytes) {
		return bytes < MIB ? String.format(Locale.ROOT, "%.1f KiB", bytes / KIB)
			: String.format(Locale.ROOT, "%.1f MiB", bytes / MIB);
	}

	private boolean isStored(String hash) throws Failure, InterruptedException {
		return gateway.send(gateway.request("/files/" + hash)
			.method("HEAD", BodyPublishers.noBody())).status == 200;
	}

	/** Returns the hash. @name is for messages. */
	String store(Path file, String name) throws Failure, IOException, InterruptedException {
		String hash = hashOf(file);
		Transfer transfer = new Transfer(file, name);
		BodyPublisher body = BodyPublishers.ofInputStream(transfer::open);
		Gateway.Response response;

		if (transfer.size == 0)
			throw new Failure(name + " is empty; build it again");
		if (skipsKnown && isStored(hash))
			return hash;
		out.info("uploading " + name + ": " + sizeOf(transfer.size));
		response = gateway.send(gateway.longRequest("/files?sha256=" + hash)
			.POST(BodyPublishers.fromPublisher(body, transfer.size)), transfer);
		if (response.status != 201)
			throw gateway.refusal(response, name);
		return hash;
	}

	/** Counts the bytes that the HTTP client has read, and reports them. */
	private final class Transfer implements Gateway.Waiter {
		final long size;
		private final Path file;
		private final String name;
		private volatile long sent;
		private long seen;
		private int seconds;
		private int stalledS;

		Transfer(Path file, String name) throws IOException {
			this.size = Files.size(file);
			this.file = file;
			this.name = name;
		}

		InputStream open() {
			sent = 0;
			try {
				return new FileInputStream(file.toFile()) {
					@Override
					public int read(byte[] to) throws IOException {
						return read(to, 0, to.length);
					}

					@Override
					public int read(byte[] to, int offset, int length) throws IOException {
						int n = super.read(to, offset, length);

						sent += Math.max(n, 0);
						return n;
					}
				};
			} catch (FileNotFoundException e) {
				throw new UncheckedIOException(e);
			}
		}

		@Override
		public void waiting() throws Failure {
			stalledS = sent == seen ? stalledS + 1 : 0;
			seen = sent;
			if (stalledS == STALL_S)
				throw new Failure(name + ": the gateway has gone silent");
			if (++seconds % PROGRESS_S == 0 && stalledS < PROGRESS_S)
				out.info("uploading " + name + ": " + 100 * seen / size + " %");
		}
	}
}
