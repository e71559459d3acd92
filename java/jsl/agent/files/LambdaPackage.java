/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import jsl.agent.error.Refusal;

/**
 * In the unpacker: a jar with a handler for Lambda. Lambda unpacks it regardless of its
 * manifest, so such handlers open their resources as files.
 */
final class LambdaPackage {
	/** The names of both handler interfaces begin with this text. */
	private static final String INTERFACES = "com/amazonaws/services/lambda/runtime/Request";
	private static final String VERSIONS = "META-INF/versions/";
	private static final int FIRST_VERSION = 9; /* of multi-release jars */
	private static final int CLASS_MAX = 8 << 20; /* bytes */

	private LambdaPackage() {
	}

	/** False for the jar of a program or of an HttpHandler. */
	static boolean is(ZipTree tree, Layout layout) throws IOException, Refusal {
		return layout.handlerJava != 0 && (layout.namesMethod || mentionsInterfaces(tree));
	}

	private static boolean mentionsInterfaces(ZipTree tree) throws IOException, Refusal {
		ByteArrayOutputStream code = new ByteArrayOutputStream();

		for (ZipItem item : tree.items.values()) {
			if (!Archive.isClass(item.name) || item.size > CLASS_MAX)
				continue;
			code.reset();
			tree.zip.copy(item, code);
			if (code.toString(StandardCharsets.ISO_8859_1).contains(INTERFACES))
				return true;
		}
		return false;
	}

	/**
	 * Java selects the versioned entries of a multi-release jar, but not of a directory. So
	 * the entries for the version @java replace the base entries before they are unpacked.
	 */
	static void selectRelease(ZipTree tree, int java) throws Refusal {
		for (int version = FIRST_VERSION; version <= java; version++) {
			String prefix = VERSIONS + version + "/";

			for (ZipItem item : tree.zip.items)
				if (item.name.startsWith(prefix) && !item.isDirectory() &&
						!item.name.startsWith("META-INF/", prefix.length()))
					tree.add(item.name.substring(prefix.length()), item);
		}
	}
}
