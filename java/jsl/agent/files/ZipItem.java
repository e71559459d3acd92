/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDateTime;

/** One entry of a zip, as its central directory describes it (APPNOTE.TXT, 4.3.12). */
final class ZipItem implements Comparable<ZipItem> {
	private static final int SIGNATURE = 0x02014b50;
	private static final int FIXED_BYTES = 46;
	private static final int ZIP64_EXTRA = 1;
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
			if (u16(directory, i) == ZIP64_EXTRA)
				readZip64(directory, i + 4);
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

	/** The order in the file. */
	@Override
	public int compareTo(ZipItem other) {
		return Long.compare(offset, other.offset);
	}
}
