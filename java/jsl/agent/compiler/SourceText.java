/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * The text of a source file: UTF-8, or what its byte-order mark says. The mark is not part of
 * the text.
 */
final class SourceText {
	final String text;
	/** The index in the text of the first bytes that are not valid, or -1. */
	final int malformedAt;
	/** Names the first byte that is not valid, and the encoding. Null if all are valid. */
	final String malformed;

	SourceText(byte[] bytes) {
		int mark = startsWith(bytes, 0xef, 0xbb, 0xbf) ? 3
			: startsWith(bytes, 0xfe, 0xff) || startsWith(bytes, 0xff, 0xfe) ? 2 : 0;
		Charset charset = mark != 2 ? StandardCharsets.UTF_8
			: startsWith(bytes, 0xfe, 0xff) ? StandardCharsets.UTF_16BE
			: StandardCharsets.UTF_16LE;
		ByteBuffer in = ByteBuffer.wrap(bytes, mark, bytes.length - mark);
		int at = -1;
		String which = null;

		try {
			charset.newDecoder().decode(in);
		} catch (CharacterCodingException e) {
			at = new String(bytes, mark, in.position() - mark, charset).length();
			which = "this is not valid " + (mark == 2 ? "UTF-16" : "UTF-8") +
				String.format("%n  byte 0x%02X at offset %d", bytes[in.position()] & 255,
					in.position());
		}
		text = new String(bytes, mark, bytes.length - mark, charset);
		malformedAt = at;
		malformed = which;
	}

	private static boolean startsWith(byte[] bytes, int... mark) {
		if (bytes.length < mark.length)
			return false;
		for (int i = 0; i < mark.length; i++)
			if ((bytes[i] & 255) != mark[i])
				return false;
		return true;
	}

	/**
	 * True if this is the text of a module-info.java: behind comments, imports and
	 * annotations comes a module.
	 */
	boolean declaresModule() {
		int at = skipBlanks(0);

		while (isWord("import", at) || text.startsWith("@", at)) {
			at = isWord("import", at) ? text.indexOf(';', at) + 1 : skipAnnotation(at);
			if (at <= 0)
				return false;
			at = skipBlanks(at);
		}
		if (isWord("open", at))
			at = skipBlanks(at + 4);
		if (!isWord("module", at))
			return false;
		at = skipBlanks(skipName(skipBlanks(at + 6)));
		return text.startsWith("{", at);
	}

	private boolean isWord(String word, int at) {
		int end = at + word.length();

		return text.startsWith(word, at) && (end == text.length() ||
			!Character.isJavaIdentifierPart(text.charAt(end)));
	}

	private int skipName(int from) {
		int at = from;

		while (at < text.length() && (text.charAt(at) == '.' ||
				Character.isJavaIdentifierPart(text.charAt(at))))
			at++;
		return at;
	}

	/** Skip an annotation without parentheses inside its own. Returns 0 at the end. */
	private int skipAnnotation(int from) {
		int at = skipBlanks(skipName(from + 1));

		return text.startsWith("(", at) ? text.indexOf(')', at) + 1 : at;
	}

	/** Skip white space and comments. */
	private int skipBlanks(int from) {
		int at = from;

		while (at < text.length()) {
			if (Character.isWhitespace(text.charAt(at)))
				at++;
			else if (text.startsWith("//", at))
				at = lineEnd(at);
			else if (text.startsWith("/*", at))
				at = text.indexOf("*/", at + 2) < 0 ? text.length()
					: text.indexOf("*/", at + 2) + 2;
			else
				break;
		}
		return at;
	}

	/** The index of the end of the line with @from: "\n", "\r", or the end of the text. */
	int lineEnd(int from) {
		int i = from;

		while (i < text.length() && text.charAt(i) != '\n' && text.charAt(i) != '\r')
			i++;
		return i;
	}

	/** The index behind the line that ends at @end. */
	int afterLine(int end) {
		return end + (text.startsWith("\r\n", end) ? 2 : 1);
	}
}
