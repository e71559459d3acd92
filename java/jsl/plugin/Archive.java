/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;

/** Reads the manifests of jars, and packs the files of an application. */
final class Archive {
	private static final LocalDateTime DOS_TIME = LocalDateTime.of(1980, 2, 1, 0, 0);
	/* The extra field with exact times in UTC (APPNOTE.TXT of PKWARE, 4.5.5). */
	private static final short NTFS_EXTRA = 0x000a;
	private static final short NTFS_BYTES = 32;
	private static final short NTFS_TIMES_TAG = 1;
	private static final short NTFS_TIMES_BYTES = 24;
	private static final long NTFS_EPOCH_MS = 11_644_473_600_000L; /* from 1601 to 1970 */
	private static final long NTFS_TICKS_PER_MS = 10_000;
	private static final long NTFS_NO_TIME = Long.MIN_VALUE;

	private Archive() {
	}

	/** An attribute of the manifest, or "". A worker explains what is wrong with a damaged jar. */
	static String attribute(Path jar, Attributes.Name name) throws IOException {
		try (JarFile file = new JarFile(jar.toFile(), false)) {
			Manifest manifest = file.getManifest();
			String value = manifest == null ? null : manifest.getMainAttributes().getValue(name);

			return value == null ? "" : value.strip();
		} catch (ZipException e) {
			return "";
		}
	}

	/** @jar and what its Class-Path leads to in its directory, in the order of Java's search. */
	static Map<String, Path> withClassPath(Path jar, Output out) throws IOException {
		Folder folder = new Folder(jar.getParent(), out);
		Path start = folder.path.resolve(jar.getFileName());
		Map<String, Path> files = new LinkedHashMap<>(Map.of(folder.nameOf(start), start));

		follow(files, folder, start, out);
		return files;
	}

	/** Many jars list ".", which must not upload whatever lies beside them. */
	private static void follow(Map<String, Path> files, Folder folder, Path jar, Output out)
			throws IOException {
		for (String url : attribute(jar, Attributes.Name.CLASS_PATH).split("\\s+")) {
			String entry = URLDecoder.decode(
				url.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"),
				StandardCharsets.UTF_8);
			Path file = entry.matches("/.*|.*[:*?\"<>|\\\\].*") ? null
				: jar.resolveSibling(entry).normalize();

			if (file == null || !file.startsWith(folder.path))
				out.warn(jar.getFileName() + ": " + entry + " of its Class-Path is left out " +
					"because it is outside " + folder.path + "; \"jars\" adds a library");
			else if (Files.isDirectory(file) && entry.endsWith("/") && !file.equals(folder.path))
				folder.add(files, file);
			else if (isArchive(file) && !files.containsValue(file) && folder.add(files, file))
				follow(files, folder, file, out);
		}
	}

	/** The @names that are not in the lib/ of @archive, whose jars are on the class path anyway. */
	static List<String> notBundled(Path archive, Collection<String> names) throws IOException {
		List<String> rest = new ArrayList<>(names);

		try (JarFile file = new JarFile(archive.toFile(), false)) {
			rest.removeIf(name -> name.matches("lib/[^./][^/]*\\.jar") &&
				file.getEntry(name) != null);
		}
		return rest;
	}

	static boolean isArchive(Path file) {
		return Files.isRegularFile(file) && file.toString().matches("(?is).*\\.(jar|war|zip)");
	}

	/** The same files give the same bytes, so an unchanged directory is not uploaded again. */
	static void pack(Map<String, Path> files, Path zip) throws IOException {
		boolean withTimes = System.getenv("SOURCE_DATE_EPOCH") == null;

		try (ZipOutputStream out =
				new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(zip)))) {
			out.setLevel(Deflater.BEST_SPEED);
			for (Map.Entry<String, Path> file : files.entrySet()) {
				ZipEntry entry = new ZipEntry(file.getKey());

				if (withTimes && !entry.isDirectory())
					entry.setExtra(exactTime(file.getValue()));
				entry.setTimeLocal(DOS_TIME);
				out.putNextEntry(entry);
				if (!entry.isDirectory())
					Files.copy(file.getValue(), out);
			}
		}
	}

	/** Keycloak, for example, needs more precision than the two seconds of a DOS time. */
	private static byte[] exactTime(Path file) throws IOException {
		long ms = Files.getLastModifiedTime(file).toMillis() + NTFS_EPOCH_MS;

		return ByteBuffer.allocate(2 * Short.BYTES + NTFS_BYTES).order(ByteOrder.LITTLE_ENDIAN)
			.putShort(NTFS_EXTRA).putShort(NTFS_BYTES).putInt(0)
			.putShort(NTFS_TIMES_TAG).putShort(NTFS_TIMES_BYTES)
			.putLong(ms * NTFS_TICKS_PER_MS).putLong(NTFS_NO_TIME).putLong(NTFS_NO_TIME).array();
	}
}
