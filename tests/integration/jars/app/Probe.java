/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.util.Arrays;
import java.util.Collections;
import java.util.ServiceLoader;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.jar.JarEntry;

/** Answers questions about its surroundings, one for each line of its input. */
public class Probe {
	public static void main(String[] args) throws Exception {
		BufferedReader in = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));

		for (String line; (line = in.readLine()) != null;)
			System.out.println(answer(line));
	}

	static String answer(String question) throws Exception {
		String[] words = question.split(" ", 2);

		try {
			return String.valueOf(look(words[0], words.length > 1 ? words[1] : ""));
		} catch (IOException e) {
			return "failed";
		}
	}

	private static Object look(String verb, String what) throws Exception {
		switch (verb) {
		case "read": return Files.readString(Path.of(what));
		case "size": return Files.size(Path.of(what));
		case "write": return Files.writeString(Path.of(what), "x");
		case "fill": return Files.write(Path.of(what), new byte[600 << 10]);
		case "lock": return new RandomAccessFile(what, "rw").getChannel().lock().isValid();
		case "watch": return watch(Path.of(what));
		case "mkdir": return new File(what).mkdir();
		case "delete": return new File(what).delete();
		case "modified": return new File(what).lastModified();
		case "real": return relative(Path.of(what).toRealPath());
		case "source": return relative(Path.of(
			Probe.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
		case "class": return Class.forName(what).getName();
		case "comment": return entry(what).getComment();
		case "native": return Module.class.getMethod("isNativeAccessEnabled")
			.invoke(Probe.class.getModule());
		case "status": return Files.readString(Path.of("/proc/self/status")).contains(what);
		case "list": return list(new File(what));
		case "property": return System.getProperty(what);
		case "env": return System.getenv(what);
		case "resources": return resources(what);
		case "protocol": return Probe.class.getResource(what).getProtocol();
		case "time": return entry(what).getTime();
		case "version": return Probe.class.getPackage().getImplementationVersion();
		case "signed": return Probe.class.getSigners() != null;
		case "service": return ServiceLoader.load(Supplier.class).iterator().next().get();
		case "open": return Object.class.getModule().isOpen(what, Probe.class.getModule());
		case "maps": return Files.readString(Path.of("/proc/self/maps")).contains(what);
		case "load": return load(Path.of(what));
		case "copy": return Files.copy(Path.of(what), Path.of("/tmp/copy.so"));
		default: throw new IllegalArgumentException(verb);
		}
	}

	/** Change @file, and return the name that a watcher of its directory reports. */
	private static Object watch(Path file) throws IOException, InterruptedException {
		try (WatchService watcher = file.getFileSystem().newWatchService()) {
			file.getParent().register(watcher, StandardWatchEventKinds.ENTRY_MODIFY);
			Files.writeString(file, "x");
			return watcher.take().pollEvents().get(0).context();
		}
	}

	private static Path relative(Path path) {
		return Path.of("").toAbsolutePath().relativize(path);
	}

	private static JarEntry entry(String name) throws IOException {
		return ((JarURLConnection)Probe.class.getResource(name).openConnection()).getJarEntry();
	}

	private static String list(File directory) {
		String[] names = directory.list();

		if (names == null)
			return "failed";
		Arrays.sort(names);
		return String.join(" ", names);
	}

	private static String resources(String name) throws IOException {
		StringJoiner texts = new StringJoiner(" ");

		for (URL url : Collections.list(Probe.class.getClassLoader().getResources(name)))
			try (InputStream in = url.openStream()) {
				texts.add(new String(in.readAllBytes(), StandardCharsets.UTF_8));
			}
		return texts.toString();
	}

	private static String load(Path library) {
		System.load(library.toAbsolutePath().toString());
		return "loaded";
	}
}
