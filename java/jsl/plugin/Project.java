/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A directory with a jsl.json, as the gateway has interpreted it. */
public final class Project {
	public static final String FILE = "jsl.json";
	private static final Pattern BY_PRODUCT =
		Pattern.compile(".*-(plain\\.[jw]ar|(sources|javadoc|tests)\\.jar)|original-.*\\.jar");

	final Folder root;
	/** The response to POST /project. */
	final Value plan;
	private final Gateway gateway;
	private final byte[] text;

	/** @param name replaces the name in the file; may be null */
	Project(Path directory, String name, Gateway gateway, Output out)
			throws Failure, IOException, InterruptedException {
		Path file = directory.resolve(FILE);

		if (!Files.exists(directory.toAbsolutePath()))
			throw Folder.inOtherEncoding(directory.toAbsolutePath().toString());
		if (!Files.exists(file))
			throw new Failure(directory.toAbsolutePath().normalize() + " has no " + FILE +
				"; create one such as {\"name\": \"shop\", \"artifact\": \"target/shop-*.jar\"}");
		this.gateway = gateway;
		root = new Folder(directory, out);
		if (!root.contains(file) || Files.isDirectory(file))
			throw new Failure(FILE + " must be a regular file inside the project");
		text = Files.readAllBytes(file);
		plan = interpret(name == null ? "" : "?name=" + Gateway.escape(name));
	}

	private Value interpret(String query) throws Failure, InterruptedException {
		Gateway.Response response = gateway.send(
			gateway.request("/project" + query).POST(HttpRequest.BodyPublishers.ofByteArray(text)));

		if (response.status == 200 && response.body.get("request").exists())
			return response.body;
		if (response.body.get("messages").exists())
			throw new Failure(messagesOf(response.body));
		throw gateway.refusal(response, FILE);
	}

	private static String messagesOf(Value body) {
		return body.list("messages").stream().map(Value::toString)
			.collect(Collectors.joining("\n"));
	}

	String name() {
		return plan.text("name");
	}

	/** The line of the file that the gateway's error message is about, or "". */
	String explain(String refusal) throws Failure, InterruptedException {
		return messagesOf(interpret("?refusal=" + Gateway.escape(refusal)));
	}

	String buildCommand(String goals) {
		boolean isMaven = Files.exists(root.path.resolve("pom.xml"));

		return isMaven ? "mvn " + goals + "package" : "gradle " + goals + "build";
	}

	/** The local files and directories that @field names. */
	List<Path> find(String field) throws Failure, IOException {
		List<Path> found = new ArrayList<>();

		for (Value entry : plan.list("paths"))
			if (entry.text("field").equals(field))
				found.addAll(find(entry));
		return found;
	}

	private static Failure mistake(Value entry, String message) {
		return new Failure(FILE + ":" + entry.text("line") + ": " + message);
	}

	/** Two versions of an application must never be deployed together. */
	private List<Path> find(Value entry) throws Failure, IOException {
		String path = entry.text("path");
		String field = '"' + entry.text("field") + '"';
		boolean isBuilt = entry.text("field").equals("artifact") && !path.endsWith(".java");
		List<Path> matches = expand(entry);

		if (matches.isEmpty())
			throw mistake(entry, path + " is missing; " +
				(isBuilt ? "run " + buildCommand("") + " first, or " : "") + "correct " + field);
		if (matches.size() > 1 && isBuilt)
			throw mistake(entry, path + " matches both " + root.nameOf(matches.get(0)) + " and " +
				root.nameOf(matches.get(1)) + "; run " + buildCommand("clean ") + ", or make " +
				field + " more specific");
		for (Path match : matches)
			if (!root.contains(match) || !root.contains(match.getParent()))
				throw mistake(entry, root.nameOf(match) + " is not a regular file or directory " +
					"inside the project; if it is a link, replace it with a copy");
		return matches;
	}

	/** The gateway has checked the path too, but only this machine can protect its files. */
	private List<Path> expand(Value entry) throws Failure, IOException {
		String path = entry.text("path");
		List<Path> matches = List.of(root.path);

		if (path.matches("(?s)/.*|(.*/)?\\.\\.(/.*)?|.*\\\\.*|[A-Za-z]:.*"))
			throw mistake(entry,
				path + " must be a relative path inside the project, without \"..\"");
		for (String part : path.split("/+")) {
			List<Path> inner = new ArrayList<>();

			for (Path directory : matches)
				inner.addAll(match(directory, part));
			matches = inner;
		}
		return matches;
	}

	private static List<Path> match(Path directory, String part) throws IOException {
		String pattern = (part.startsWith(".") ? "" : "(?!\\.)") + Arrays
			.stream(part.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
		Pattern wanted = Pattern.compile(pattern, Pattern.DOTALL);
		boolean wantsByProduct = BY_PRODUCT.matcher(part).matches();

		if (!part.contains("*"))
			return Files.exists(directory.resolve(part))
				? List.of(directory.resolve(part)) : List.of();
		return Folder.children(directory).stream().filter(child -> {
			String name = Folder.composed(child.getFileName().toString());

			return wanted.matcher(name).matches() &&
				(wantsByProduct || !BY_PRODUCT.matcher(name).matches());
		}).collect(Collectors.toList());
	}
}
