/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.EOFException;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.util.List;
import jsl.agent.error.Outcome;
import jsl.agent.protocol.Frame;

/**
 * Writes the files of a job into the working directory, before any code of the program runs.
 * Their contents follow the run frame, so that they need no room in the program's heap. A stored
 * file becomes a link to its read-only mount. The runner has checked that no name leaves the
 * directory.
 *
 * A volume in that directory hides the files that would land in it, or that are in its way. The
 * parameter "volume" is its relative path, or null.
 */
public final class JobFiles {
	/** A stored file, and where this JVM sees it. */
	public static final class Stored {
		final String name;
		public File path;

		public Stored(byte[] name) {
			this.name = new String(name, StandardCharsets.UTF_8);
		}
	}

	private JobFiles() {
	}

	/**
	 * Write the files of these FILE fields. Returns null, or the frame that ends the job.
	 *
	 * @param replace the directory has the files of an archive, over which the job's files win
	 */
	public static Frame write(List<byte[]> fields, InputStream in, boolean replace, String volume)
			throws IOException {
		byte[] buffer = new byte[1 << 16];

		for (byte[] field : fields) {
			try {
				writeOne(ByteBuffer.wrap(field), in, buffer, replace, volume);
			} catch (IOException | RuntimeException e) {
				return failure(new String(field, 4, field.length - 4, StandardCharsets.UTF_8), e);
			}
		}
		return null;
	}

	/** Make the links to stored files. Returns as write(). */
	public static Frame link(List<Stored> files, String volume) throws IOException {
		for (Stored file : files) {
			if (isHidden(file.name, volume))
				continue;
			try {
				File link = new File(file.name);

				makeParent(link);
				Files.createSymbolicLink(link.toPath(), file.path.toPath());
			} catch (IOException | RuntimeException e) {
				return failure(file.name, e);
			}
		}
		return null;
	}

	/**
	 * A handler with files cannot work in its task root, which is read-only. So its working
	 * directory gets links to what is packed there. The job's files win. Returns as write().
	 */
	public static Frame linkPacked(File task, String volume) throws IOException {
		try {
			linkAll(task, null, volume);
		} catch (IOException e) {
			return failure(task.getPath(), e);
		}
		return null;
	}

	/** @to is null for the working directory. */
	private static void linkAll(File from, File to, String volume) throws IOException {
		for (File packed : from.listFiles()) {
			File link = new File(to, packed.getName());

			if (link.getPath().equals(volume))
				continue;
			if (!link.exists())
				Files.createSymbolicLink(link.toPath(), packed.toPath());
			else if (link.isDirectory() && packed.isDirectory())
				linkAll(packed, link, volume);
		}
	}

	private static boolean isHidden(String name, String volume) {
		return volume != null && (isIn(name, volume) || isIn(volume, name));
	}

	private static boolean isIn(String path, String directory) {
		return path.equals(directory) ||
			path.startsWith(directory) && path.charAt(directory.length()) == '/';
	}

	private static Frame failure(String name, Exception e) throws IOException {
		boolean full = Outcome.of(e) == Frame.RUN_DISK_FULL;

		return new Frame(Frame.ENDED)
			.put(Frame.OUTCOME, full ? Frame.RUN_DISK_FULL : Frame.RUN_NO_FILE)
			.put(Frame.NAME, name).put(Frame.TEXT, e + "\n");
	}

	private static void makeParent(File file) throws IOException {
		if (file.getParent() != null)
			Files.createDirectories(file.getParentFile().toPath());
	}

	private static OutputStream create(File file, boolean replace) throws IOException {
		makeParent(file);
		if (!replace && !file.createNewFile())
			throw new FileAlreadyExistsException(file.getPath());
		return new FileOutputStream(file);
	}

	private static void writeOne(ByteBuffer field, InputStream in, byte[] buffer, boolean replace,
			String volume) throws IOException {
		int left = field.getInt();
		/* Unlike new String(), a decoder refuses bytes that are not UTF-8. */
		File file = new File(StandardCharsets.UTF_8.newDecoder().decode(field).toString());

		try (OutputStream out = isHidden(file.getPath(), volume) ? OutputStream.nullOutputStream()
				: create(file, replace)) {
			while (left > 0) {
				int n = in.read(buffer, 0, Math.min(left, buffer.length));

				if (n < 0)
					throw new EOFException();
				out.write(buffer, 0, n);
				left -= n;
			}
		}
	}
}
