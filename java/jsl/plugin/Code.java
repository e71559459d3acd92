/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.stream.Stream;

/** Adds the files of a project to its request: the archive, the libraries and the data files. */
final class Code {
	private static final long INLINE_BYTES = 2 << 20; /* they fit the gateway's default body-kb */

	private final Project project;
	private final Uploads uploads;
	private final Output out;
	private final Map<String, Object> request;
	private final List<Object> jars = new ArrayList<>();

	private Code(Project project, Uploads uploads, Output out) {
		this.project = project;
		this.uploads = uploads;
		this.out = out;
		request = project.plan.get("request").copyMembers();
	}

	/** Uploads the files, and returns the complete request. */
	static Map<String, Object> upload(Project project, Uploads uploads, Output out)
			throws Failure, IOException, InterruptedException {
		Code code = new Code(project, uploads, out);
		List<Path> artifacts = project.find("artifact");
		List<Path> libraries = new ArrayList<>(artifacts.subList(1, artifacts.size()));
		List<Path> files = project.find("files");

		for (Path library : libraries)
			code.checkArchive(library);
		libraries.addAll(project.find("jars"));
		code.addArchive(artifacts.get(0), libraries.isEmpty());
		for (Path library : libraries)
			code.addLibrary(library);
		if (!code.jars.isEmpty())
			code.request.put("jars", code.jars);
		if (!files.isEmpty())
			code.addFiles(files);
		return code.request;
	}

	private void checkArchive(Path file) throws Failure {
		if (!Archive.isArchive(file))
			throw new Failure(project.root.nameOf(file) + " is not a jar, a WAR file or a zip; " +
				"for the directory of a built application, add \"main_jar\" or \"class_path\" " +
				"to " + Project.FILE + ", and deploy Java sources in the web console or with " +
				"jsl-client");
	}

	private void addArchive(Path artifact, boolean followsClassPath)
			throws Failure, IOException, InterruptedException {
		String name = project.root.nameOf(artifact);
		String thinJar = project.plan.text("thin_jar");
		Map<String, Path> files = Map.of();

		if (Files.isDirectory(artifact) && thinJar.isEmpty()) {
			addDirectory(artifact, name);
			return;
		}
		checkArchive(artifact);
		warnIfStale(artifact, name);
		if (followsClassPath && !thinJar.isEmpty())
			files = Archive.withClassPath(artifact, out);
		if (files.size() > 1 && thinJar.equals("main_jar") &&
				!Archive.attribute(artifact, Attributes.Name.MAIN_CLASS).isEmpty()) {
			request.put("main_jar", files.keySet().iterator().next());
			addPacked(files, name);
			return;
		}
		request.put("archive", uploads.store(artifact, name));
		if (files.size() > 1)
			addClassPath(Archive.notBundled(artifact, files.keySet()), files, name);
	}

	/** The jar may work without its libraries, because a fat jar can have a Class-Path too. */
	private void addClassPath(List<String> names, Map<String, Path> files, String jar)
			throws Failure, IOException, InterruptedException {
		if (names.stream().anyMatch(name -> name.endsWith("/"))) {
			out.warn(jar + " is sent without its Class-Path, which has directories; to include " +
				"them, deploy the directory with \"main_jar\"");
			return;
		}
		for (int i = 1; i < names.size(); i++)
			addJar(files.get(names.get(i)), names.get(i));
	}

	private void addDirectory(Path directory, String name)
			throws Failure, IOException, InterruptedException {
		Map<String, Path> files = new Folder(directory, out).list();
		Object mainJar = request.get("main_jar");

		if (files.isEmpty())
			throw new Failure(name + " is empty; build the application first");
		if (mainJar != null && !files.containsKey(mainJar))
			throw new Failure("there is no " + mainJar + " inside " + name +
				"; correct \"main_jar\"");
		if (mainJar != null)
			warnIfStale(files.get(mainJar), name);
		addPacked(files, name);
	}

	private void addPacked(Map<String, Path> files, String name)
			throws Failure, IOException, InterruptedException {
		Path zip = Files.createTempFile("jsl-", ".zip");

		try {
			Archive.pack(files, zip);
			request.put("archive", uploads.store(zip, name));
		} finally {
			/* On Windows, a refused upload may still have the file open. */
			if (!zip.toFile().delete())
				zip.toFile().deleteOnExit();
		}
	}

	private void warnIfStale(Path jar, String name) throws IOException {
		Path sources = project.root.path.resolve("src/main");
		FileTime built = Files.getLastModifiedTime(jar);

		if (!Files.isDirectory(sources))
			return;
		try (Stream<Path> newer = Files.find(sources, Integer.MAX_VALUE, (source, facts) ->
				facts.isRegularFile() && facts.lastModifiedTime().compareTo(built) > 0)) {
			newer.findFirst().ifPresent(source -> out.warn(name + " is older than " +
				source.getFileName() + "; run " + project.buildCommand("")));
		}
	}

	private void addJar(Path jar, String name) throws Failure, IOException, InterruptedException {
		jars.add(Map.of("name", name, "file", uploads.store(jar, name)));
	}

	/** A directory gives its own jars, as a wildcard does in a class path. */
	private void addLibrary(Path library) throws Failure, IOException, InterruptedException {
		int before = jars.size();

		if (!Files.isDirectory(library))
			addJar(library, library.getFileName().toString());
		else
			for (Map.Entry<String, Path> file : new Folder(library, out).list().entrySet())
				if (file.getKey().matches("(?i)[^/]*\\.jar"))
					addJar(file.getValue(), file.getKey());
		if (jars.size() == before)
			throw new Failure(project.root.nameOf(library) + ": the directory has no .jar files");
	}

	/** As with cp -r, a directory keeps its name, unless its path ends with ".". */
	private void addFiles(List<Path> paths) throws Failure, IOException, InterruptedException {
		List<Map.Entry<String, Path>> found = new ArrayList<>();

		for (Path path : paths) {
			String name = Folder.composed(path.getFileName().toString());
			String prefix = name.equals(".") ? "" : name + "/";

			if (!Files.isDirectory(path))
				found.add(Map.entry(name, path));
			else
				new Folder(path, out).list().forEach((inner, file) -> {
					if (!inner.endsWith("/") && !inner.contains("/."))
						found.add(Map.entry(prefix + inner, file));
				});
		}
		request.put("files", describe(found));
	}

	/** An uploaded file is read-only, so only the largest files leave the request. */
	private List<Object> describe(List<Map.Entry<String, Path>> files)
			throws Failure, IOException, InterruptedException {
		long[] sizes =
			files.stream().mapToLong(f -> f.getValue().toFile().length()).sorted().toArray();
		List<Object> items = new ArrayList<>();
		long room = INLINE_BYTES;
		long uploadedFrom = Long.MAX_VALUE;

		for (long size : sizes)
			if ((room -= size) < 0)
				uploadedFrom = Math.min(uploadedFrom, size);
		for (Map.Entry<String, Path> file : files)
			items.add(Files.size(file.getValue()) >= uploadedFrom
				? Map.of("name", file.getKey(), "file",
					uploads.store(file.getValue(), file.getKey()))
				: Map.of("name", file.getKey(), "text_base64",
					Base64.getEncoder().encodeToString(Files.readAllBytes(file.getValue()))));
		return items;
	}
}
