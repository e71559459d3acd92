/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.SimpleJavaFileObject;

/**
 * A source file in memory. Its name comes from the types in it, so it is known only after
 * parsing. No text from a user becomes a path.
 */
final class SourceFile extends SimpleJavaFileObject {
	private final SourceText source;
	private final String text;
	private final boolean isModule;
	private final boolean isSupport;
	private boolean isPackage; /* a package-info.java */
	private boolean withFolders;
	private String name;
	private URI uri;

	/** @param index among the job's own sources, or among those of its support */
	SourceFile(byte[] bytes, int index, boolean isSupport) {
		super(URI.create("string:///" + (isSupport ? "Support" : "Source") +
			(index > 0 ? index : "") + ".java"), Kind.SOURCE);
		this.isSupport = isSupport;
		uri = super.toUri();
		name = uri.getPath();
		source = new SourceText(bytes);
		text = source.text;
		isModule = source.declaresModule();
		if (isModule)
			rename("/module-info.java");
	}

	boolean isModule() {
		return isModule;
	}

	boolean isSupport() {
		return isSupport;
	}

	/** The file declares only a package. */
	void setPackage(String path) {
		isPackage = true;
		rename(path + "package-info.java");
	}

	/** What is wrong with the encoding of the file, or null. */
	String malformed() {
		return source.malformed;
	}

	/**
	 * The place of the first bytes that are not valid: the line, and the column as javac counts.
	 */
	int malformedLine() {
		int line = 1;

		for (int end = source.lineEnd(0); end < source.malformedAt;
				end = source.lineEnd(source.afterLine(end)))
			line++;
		return line;
	}

	int malformedColumn() {
		int column = 1;
		int start = source.malformedAt;

		while (start > 0 && text.charAt(start - 1) != '\n' && text.charAt(start - 1) != '\r')
			start--;
		for (int i = start; i < source.malformedAt; i++)
			column = text.charAt(i) == '\t' ? (column - 1) / 8 * 8 + 9 : column + 1;
		return column;
	}

	/** @param path as in "/pkg/path/Name.java" */
	void rename(String path) {
		name = path;
		try {
			uri = new URI("string", "", path, null, null);
		} catch (URISyntaxException e) {
			/* This name is not shown in stack traces. */
		}
	}

	/** javac writes the last part of the name into the class files. */
	@Override
	public URI toUri() {
		return uri;
	}

	@Override
	public String getName() {
		return name;
	}

	/** Messages name a file of @files with its folders if another one has the same name. */
	static void tellApart(List<SourceFile> files) {
		Map<String, SourceFile> seen = new HashMap<>();

		for (SourceFile file : files) {
			SourceFile other = seen.put(file.simpleName(), file);

			if (other != null)
				other.withFolders = file.withFolders = true;
		}
	}

	private String simpleName() {
		return name.substring(name.lastIndexOf('/') + 1);
	}

	/** The name for messages. */
	String label() {
		return withFolders ? name.substring(1) : simpleName();
	}

	/** The name as the interface promises it, without the escapes of a URI. */
	String shown() {
		return (isSupport ? "support://" : "string://") + name;
	}

	@Override
	public CharSequence getCharContent(boolean ignoreEncodingErrors) {
		return text;
	}

	/** A public class may be in a file of any name. Only two names have a meaning to javac. */
	@Override
	public boolean isNameCompatible(String simpleName, Kind kind) {
		if (simpleName.equals("module-info"))
			return isModule;
		if (simpleName.equals("package-info"))
			return isPackage;
		return kind == Kind.SOURCE;
	}

	/** Line @number (from 1) of the text, without the newline. */
	String line(long number) {
		int start = 0;

		for (long n = 1; n < number; n++) {
			int end = source.lineEnd(start);

			if (end >= text.length())
				return "";
			start = source.afterLine(end);
		}
		return text.substring(start, source.lineEnd(start));
	}
}
