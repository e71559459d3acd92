/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The struct jsl_box_capture that jsl-box has written; see lib/runner/box/capture.c. */
final class Request {
	/* enum jsl_capture_kind */
	static final int HEAP_DUMP = 1;
	static final int STACKS = 3;
	private static final int CANCELLED = 0;
	private static final int BYTES = 3 * Integer.BYTES;

	final int id;
	final int kind;
	final int seconds;
	private final File file;

	private Request(File file, ByteBuffer fields) {
		this.file = file;
		id = fields.getInt();
		kind = fields.getInt();
		seconds = fields.getInt();
	}

	/** Returns null if the file is missing or still empty. */
	static Request read(File file) {
		ByteBuffer fields = ByteBuffer.allocate(BYTES).order(ByteOrder.nativeOrder());

		try (InputStream in = new FileInputStream(file)) {
			return in.read(fields.array()) == BYTES ? new Request(file, fields) : null;
		} catch (IOException e) {
			return null;
		}
	}

	/** The path of the named pipe for the result. */
	String pipe() {
		return file + "-" + id;
	}

	void checkWanted() throws Obstacle {
		Request current = read(file);

		if (current == null || current.id != id || current.kind == CANCELLED)
			throw new Obstacle("it was cancelled");
	}
}
