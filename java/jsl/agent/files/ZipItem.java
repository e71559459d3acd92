/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;

/** One entry of a zip, as its central directory describes it (APPNOTE.TXT, 4.3.12). */
final class ZipItem implements Comparable<ZipItem> {
	private static final int SIGNATURE = 0x02014b50;
	private static final int FIXED_BYTES = 46;
	private static final int ZIP64_EXTRA = 1;
	private static final int NTFS_EXTRA = 0x000a;
	private static final int NTFS_BYTES = 32;
	private static final int NTFS_TIMES_TAG = 1;
	private static final long NTFS_TICKS_PER_MS = 10_000;
	private static final long NTFS_EPOCH_MS = 11_644_473_600_000L; /* from 1601 to 1970 */
	private static final int TIMESTAMP_EXTRA = 0x5455; /* of Info-ZIP */
	private static final int TIMESTAMP_BYTES = 5;
	private static final int HAS_MODIFIED = 1;
	/** The start of 1981. Reproducible builds date all their files to 1970 or 1980. */
	private static final long FIRST_REAL_MS = 347_155_200_000L;
	private static final long IN_ZIP64 = 0xffffffffL;
	private static final int ENCRYPTED = 1;
	private static final int UNIX = 3;
	private static final int MACOS = 19;
	private static final int TYPE_MASK = 0170000;
	private static final int TYPE_LINK = 0120000;
	private static final int OWNER_EXECUTES = 0100;
	private static final int COMMENT_MAX = 1024; /* bytes that are kept */

	final byte[] rawName;
	/** With '/' between its parts, also where a tool of Windows wrote '\'. */
	String name;
	/** Null if it has none. A launcher may read instructions for a nested jar from it. */
	final String comment;
	final int method;
	final long crc;
	long packedSize;
	long size;
	long offset; /* of its local header */
	long limit; /* the offset of the next entry, or of the central directory */
	int classVersion; /* the major version of a class file that was read; else 0 */
	private final int flags;
	private final int dosTime;
	private final int mode; /* of Unix; 0: none */
	private long exactMs; /* the modification time from an extra field; 0: none */

	/**
	 * Read the entry at the position of @directory, and move behind it. A damaged one gives an
	 * IllegalArgumentException or an IndexOutOfBoundsException.
	 */
	ZipItem(ByteBuffer directory) {
		int at = directory.position();
		int system = directory.get(at + 5) & 255;
		int extraAt = at + FIXED_BYTES + u16(directory, at + 28);
		int commentAt = extraAt + u16(directory, at + 30);
		int commentBytes = u16(directory, at + 32);

		if (directory.getInt(at) != SIGNATURE)
			throw new IllegalArgumentException();
		directory.position(commentAt + commentBytes);
		flags = u16(directory, at + 8);
		method = u16(directory, at + 10);
		dosTime = directory.getInt(at + 12);
		crc = u32(directory, at + 16);
		packedSize = u32(directory, at + 20);
		size = u32(directory, at + 24);
		mode = system == UNIX || system == MACOS ? u16(directory, at + 40) : 0;
		offset = u32(directory, at + 42);
		rawName = new byte[extraAt - at - FIXED_BYTES];
		System.arraycopy(directory.array(), at + FIXED_BYTES, rawName, 0, rawName.length);
		name = decode(rawName).replace('\\', '/');
		comment = commentBytes == 0 ? null : new String(directory.array(), commentAt,
			Math.min(commentBytes, COMMENT_MAX), StandardCharsets.UTF_8);
		for (int i = extraAt; i + 4 <= commentAt; i += 4 + u16(directory, i + 2))
			readExtra(directory, i, commentAt);
	}

	static int u16(ByteBuffer bytes, int at) {
		return bytes.getShort(at) & 0xffff;
	}

	static long u32(ByteBuffer bytes, int at) {
		return bytes.getInt(at) & 0xffffffffL;
	}

	/** Many tools write UTF-8 without its flag. Windows writes the code page of DOS. */
	private static String decode(byte[] raw) {
		String utf8 = new String(raw, StandardCharsets.UTF_8);

		return utf8.indexOf('\ufffd') < 0 ? utf8 : new String(raw, Charset.forName("IBM437"));
	}

	/** Read the extra field at @from. A time that does not fit before @end is ignored. */
	private void readExtra(ByteBuffer directory, int from, int end) {
		int id = u16(directory, from);
		int at = from + 4;
		int length = Math.min(u16(directory, from + 2), end - at);

		if (id == ZIP64_EXTRA)
			readZip64(directory, at);
		if (id == NTFS_EXTRA && length >= NTFS_BYTES && u16(directory, at + 4) == NTFS_TIMES_TAG)
			exactMs = directory.getLong(at + 8) / NTFS_TICKS_PER_MS - NTFS_EPOCH_MS;
		if (id == TIMESTAMP_EXTRA && length >= TIMESTAMP_BYTES && exactMs == 0 &&
				(directory.get(at) & HAS_MODIFIED) != 0)
			exactMs = directory.getInt(at + 1) * 1000L;
	}

	/** The field has only the numbers that did not fit, in this order. */
	private void readZip64(ByteBuffer directory, int from) {
		int at = from;

		if (size == IN_ZIP64) {
			size = directory.getLong(at);
			at += Long.BYTES;
		}
		if (packedSize == IN_ZIP64) {
			packedSize = directory.getLong(at);
			at += Long.BYTES;
		}
		if (offset == IN_ZIP64)
			offset = directory.getLong(at);
		if (size < 0 || packedSize < 0 || offset < 0)
			throw new IllegalArgumentException();
	}

	boolean isDirectory() {
		return name.endsWith("/");
	}

	boolean isEncrypted() {
		return (flags & ENCRYPTED) != 0;
	}

	boolean isLink() {
		return (mode & TYPE_MASK) == TYPE_LINK;
	}

	boolean isExecutable() {
		return (mode & OWNER_EXECUTES) != 0;
	}

	/** Clojure, for one, compares the times of a source and of its class. */
	LocalDateTime time() {
		try {
			return LocalDateTime.of(1980 + (dosTime >>> 25), dosTime >> 21 & 15,
				dosTime >> 16 & 31, dosTime >> 11 & 31, dosTime >> 5 & 63, (dosTime & 31) * 2);
		} catch (DateTimeException e) {
			return LocalDateTime.of(1980, 2, 1, 0, 0);
		}
	}

	/** Prefers an extra field, because time() has no zone and counts in steps of two seconds. */
	long modifiedMs() {
		return exactMs >= FIRST_REAL_MS ? exactMs : time().toEpochSecond(ZoneOffset.UTC) * 1000;
	}

	boolean isUndated() {
		return modifiedMs() < FIRST_REAL_MS;
	}

	/** Whether both describe the same bytes in the same way, under the same name. */
	boolean repeats(ZipItem other) {
		return offset == other.offset && packedSize == other.packedSize && size == other.size &&
			crc == other.crc && method == other.method && flags == other.flags &&
			Arrays.equals(rawName, other.rawName);
	}

	/** The order in the file. */
	@Override
	public int compareTo(ZipItem other) {
		return Long.compare(offset, other.offset);
	}
}
