/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import jsl.agent.protocol.Frame;

/** How the unpacker should open a bundle. The other side is lib/runner/job/layout.c. */
final class Layout {
	long maxBytes; /* of all files, unpacked */
	String sizeRemedy = ""; /* a sentence that says how to raise maxBytes */
	String mainJar; /* null: none */
	final List<String> classPath = new ArrayList<>();
	int addedFiles; /* the number of files that follow the jars, and go into the directory */
	int handlerJava; /* the Java version of a handler that may be one for Lambda; else 0 */
	boolean namesMethod; /* that handler has the form CLASS::METHOD */
	boolean extracts; /* a Spring Boot jar gets the extracted layout */

	/** Take a field of the frame UNPACK. Those of other subjects are ignored. */
	void field(int tag, byte[] value) {
		switch (tag) {
		case Frame.ARCHIVE_MB:
			maxBytes = (long)Frame.u32(value) << 20;
			break;
		case Frame.SIZE_REMEDY:
			sizeRemedy = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.MAIN_JAR:
			mainJar = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.CLASS_PATH:
			classPath.add(new String(value, StandardCharsets.UTF_8));
			break;
		case Frame.ADDED_FILES:
			addedFiles = Frame.u32(value);
			break;
		case Frame.FOR_HANDLER:
			handlerJava = Frame.u32(value);
			namesMethod = value[Integer.BYTES] != 0;
			break;
		case Frame.EXTRACT:
			extracts = true;
			break;
		default:
			break;
		}
	}

	boolean isDirectory() {
		return mainJar != null || !classPath.isEmpty();
	}

	/** The end of a refusal, such as "more than 250 MB (423 MB). Use ...". */
	String excess(long bytes) {
		return "more than " + (maxBytes >> 20) + " MB (" + (((bytes - 1) >> 20) + 1) + " MB). " +
			sizeRemedy;
	}
}
