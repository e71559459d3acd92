/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The modification times of the jars that the unpacker writes. A class archive fits only jars
 * with the times that it has recorded, so they depend on nothing but the content.
 *
 * Web frameworks send the time of a jar as Last-Modified of the resources in it, so a constant
 * would hide each new version from browsers. A jar without a real time therefore gets one
 * before 1970 that is derived from its checksum. It differs between versions, and Spring, which
 * expects later versions to have later times, ignores it.
 */
final class JarTime {
	private static final long TIMES = 1_000_000_000; /* one for each second from 1938 to 1969 */
	private static final int HASH_FACTOR = 31;

	private JarTime() {
	}

	static boolean appliesTo(String fileName) {
		return fileName.toLowerCase(Locale.ROOT).endsWith(".jar");
	}

	static FileTime ofChecksum(long checksum) {
		return FileTime.from(-1 - Math.floorMod(checksum, TIMES), TimeUnit.SECONDS);
	}

	/** The time of the build. A reproducible build hides it by giving all files the same time. */
	static FileTime ofEntries(Collection<ZipItem> items) {
		ZipItem newest = null;
		long oldestMs = Long.MAX_VALUE;
		long checksum = 0;

		for (ZipItem item : items) {
			if (item.isDirectory())
				continue;
			if (newest == null || item.modifiedMs() > newest.modifiedMs())
				newest = item;
			oldestMs = Math.min(oldestMs, item.modifiedMs());
			checksum = checksum * HASH_FACTOR + item.crc;
		}
		if (newest == null || newest.isUndated() || newest.modifiedMs() == oldestMs)
			return ofChecksum(checksum);
		return FileTime.fromMillis(newest.modifiedMs());
	}

	static void set(File jar, FileTime time) throws IOException {
		Files.setLastModifiedTime(jar.toPath(), time);
	}
}
