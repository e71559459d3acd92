/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.ZipEntry;
import jsl.agent.error.Refusal;
import jsl.agent.protocol.Frame;

/**
 * Reads a zip that may be hostile (APPNOTE.TXT of PKWARE). Java's ZipFile hides links and
 * offsets, believes the sizes, and refuses some names of Windows. Here no two entries share a
 * byte, and no entry yields more than its header says. So the central directory bounds all
 * work before anything is inflated.
 */
final class Zip implements Closeable {
	static final int ITEMS_MAX = 100_000;
	static final int DIRECTORY_MAX = 32 << 20; /* bytes */

	private static final int LOCAL = 0x04034b50;
	private static final int LOCAL_BYTES = 30;
	private static final int END = 0x06054b50;
	private static final int END_BYTES = 22;
	private static final int END_64 = 0x06064b50;
	private static final int END_64_BYTES = 56;
	private static final int LOCATOR = 0x07064b50;
	private static final int LOCATOR_BYTES = 20;
	private static final int COMMENT_MAX = 65535;
	private static final int CLASS_MAGIC = 0xcafebabe;
	private static final int BUFFER_BYTES = 64 << 10;

	/** The subject of messages about this zip. */
	final String label;
	/** In the order of the central directory. */
	final List<ZipItem> items = new ArrayList<>();
	/** The sum of their sizes, or Long.MAX_VALUE. Check it before an entry is read. */
	long bytes;
	/** The size of the central directory, which has their names. */
	int directoryBytes;
	private final RandomAccessFile file;
	private final Inflater inflater = new Inflater(true);
	private final CRC32 crc = new CRC32();
	private final byte[] packed = new byte[BUFFER_BYTES];
	private final byte[] plain = new byte[BUFFER_BYTES];
	private long yielded; /* by the entry that is being read */

	Zip(File path, String label) throws IOException, Refusal {
		this.label = label;
		file = new RandomAccessFile(path, "r");
		try {
			readEnd(findEnd());
		} catch (IOException | Refusal e) {
			close();
			throw e;
		}
	}

	@Override
	public void close() throws IOException {
		inflater.end();
		file.close();
	}

	Refusal refusal(String predicate) {
		return new Refusal(label + " " + predicate);
	}

	Refusal refusal(ZipItem item, String defect) {
		return refusal("has the entry " + Refusal.quote(item.name) + ", which " + defect);
	}

	Refusal tooMany() {
		return refusal("has more than " + ITEMS_MAX + " files and directories");
	}

	private Refusal damaged() {
		return refusal("is a damaged zip: its directory of entries is not valid");
	}

	private Refusal cut() {
		return refusal("is an incomplete zip: its end is missing. Upload the whole file");
	}

	private ByteBuffer read(long at, int length) throws IOException {
		byte[] data = new byte[length];

		file.seek(at);
		file.readFully(data);
		return ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
	}

	private boolean hasAt(long at, int signature) throws IOException {
		return at >= 0 && at + Integer.BYTES <= file.length() &&
			read(at, Integer.BYTES).getInt(0) == signature;
	}

	/**
	 * The offset of the last record. Only its comment and zeros may follow it: a zip that was
	 * cut may have the last record of a nested jar near its end.
	 */
	private long findEnd() throws IOException, Refusal {
		int length = (int)Math.min(file.length(), END_BYTES + COMMENT_MAX);
		long from = file.length() - length;
		ByteBuffer tail = read(from, length);
		int used = length;

		while (used > 0 && tail.get(used - 1) == 0)
			used--;
		for (int at = length - END_BYTES; at >= 0; at--) {
			int end = at + END_BYTES + ZipItem.u16(tail, at + 20);

			if (tail.getInt(at) == END && end >= used && end <= length)
				return from + at;
		}
		throw hasAt(0, LOCAL) ? cut() : refusal("is no jar or zip");
	}

	private void readEnd(long at) throws IOException, Refusal {
		long at64 = at - LOCATOR_BYTES - END_64_BYTES;
		boolean is64 = hasAt(at - LOCATOR_BYTES, LOCATOR) && hasAt(at64, END_64);
		ByteBuffer end = is64 ? read(at64, END_64_BYTES) : read(at, END_BYTES);
		long length = is64 ? end.getLong(40) : ZipItem.u32(end, 12);
		long offset = is64 ? end.getLong(48) : ZipItem.u32(end, 16);
		long start = (is64 ? at64 : at) - length;

		if ((is64 ? end.getInt(16) : end.getShort(4)) != 0)
			throw refusal("is one part of a split zip");
		if (length < 0 || offset < 0 || offset > start)
			throw damaged();
		/* A script in front shifts all offsets. */
		if (start > offset && hasAt(0, LOCAL))
			throw cut();
		if (length > DIRECTORY_MAX)
			throw refusal("has a directory of more than " + (DIRECTORY_MAX >> 20) +
				" MB: its entries are too many, or their names too long");
		directoryBytes = (int)length;
		readItems(read(start, directoryBytes));
		dropRepeats();
		placeItems(start - offset, offset);
	}

	private void readItems(ByteBuffer directory) throws Refusal {
		try {
			while (directory.hasRemaining() && items.size() <= ITEMS_MAX)
				items.add(new ZipItem(directory));
		} catch (IllegalArgumentException | IndexOutOfBoundsException e) {
			throw damaged();
		}
		if (items.size() > ITEMS_MAX)
			throw tooMany();
	}

	/** Quarkus lists one entry twice in the directory of its package for Lambda. */
	private void dropRepeats() {
		List<ZipItem> inOrder = new ArrayList<>(items);
		Set<ZipItem> repeated = new HashSet<>();

		Collections.sort(inOrder);
		for (int i = 1; i < inOrder.size(); i++)
			if (inOrder.get(i).repeats(inOrder.get(i - 1)))
				repeated.add(inOrder.get(i - 1));
		items.removeAll(repeated);
	}

	/** Give each entry its own range before @directoryAt, and add up the sizes. */
	private void placeItems(long shift, long directoryAt) throws Refusal {
		List<ZipItem> inOrder = new ArrayList<>(items);
		long limit = directoryAt;

		Collections.sort(inOrder);
		Collections.reverse(inOrder);
		for (ZipItem item : inOrder) {
			if (item.offset > limit || item.packedSize > limit - item.offset - LOCAL_BYTES)
				throw refusal(item, "overlaps another one, as in a zip bomb");
			item.limit = limit + shift;
			limit = item.offset;
			item.offset += shift;
		}
		for (ZipItem item : items)
			bytes += Math.min(item.size, Long.MAX_VALUE - bytes);
	}

	/** Write the content of @item to @out. */
	void copy(ZipItem item, OutputStream out) throws IOException, Refusal {
		if (item.isEncrypted())
			throw refusal(item, "is encrypted");
		if (item.method != ZipEntry.STORED && item.method != ZipEntry.DEFLATED)
			throw refusal(item, "is compressed by method " + item.method + ". Use deflate");
		seekContent(item);
		yielded = 0;
		crc.reset();
		inflater.reset();
		for (long left = item.packedSize; left > 0;) {
			int length = (int)Math.min(left, packed.length);

			file.readFully(packed, 0, length);
			left -= length;
			if (item.method == ZipEntry.STORED)
				pass(item, packed, length, out);
			else
				inflate(item, length, out);
		}
		if (yielded < item.size)
			throw refusal(item, "is smaller than its header says");
		if (crc.getValue() != item.crc)
			throw refusal(item, "is damaged: its checksum is wrong");
	}

	/** The sizes in the local header do not count: a data descriptor may replace them. */
	private void seekContent(ZipItem item) throws IOException, Refusal {
		int length = LOCAL_BYTES + item.rawName.length;
		long room = item.limit - item.offset - item.packedSize;
		ByteBuffer head = read(item.offset, (int)Math.min(length, room));
		int extra = ZipItem.u16(head, 28);

		if (length + extra > room)
			throw refusal(item, "overlaps another one, as in a zip bomb");
		if (head.getInt(0) != LOCAL || ZipItem.u16(head, 26) != item.rawName.length ||
				!Arrays.equals(head.array(), LOCAL_BYTES, length, item.rawName, 0,
					item.rawName.length))
			throw refusal(item, "has two headers that differ");
		if (extra > 0)
			file.seek(item.offset + length + extra);
	}

	private void inflate(ZipItem item, int length, OutputStream out) throws IOException, Refusal {
		int count;

		inflater.setInput(packed, 0, length);
		try {
			while ((count = inflater.inflate(plain)) > 0)
				pass(item, plain, count, out);
		} catch (DataFormatException e) {
			throw refusal(item, "is damaged: " + e.getMessage());
		}
	}

	private void pass(ZipItem item, byte[] data, int length, OutputStream out)
			throws IOException, Refusal {
		if (length > item.size - yielded)
			throw refusal(item, "is larger than its header says, as in a zip bomb");
		if (yielded == 0 && length >= 8 && Frame.u32(data) == CLASS_MAGIC)
			item.classVersion = (data[6] & 255) << 8 | data[7] & 255;
		yielded += length;
		crc.update(data, 0, length);
		out.write(data, 0, length);
	}
}
