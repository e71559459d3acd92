/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * A frame between the runner and its JVM: u32 length of the rest, u8 type, then fields of
 * u8 tag, u32 length and that many bytes. Numbers are big-endian. A reader skips unknown
 * tags. The other side is lib/runner/jvm/vm_frame.h, with the same numbers.
 */
final class Frame {
	/** Of a frame: length and type. Of a field: tag and length. */
	static final int HEAD_BYTES = 5;

	/* types, to the agent */
	static final int COMPILE = 1;
	static final int RUN = 2;
	static final int REHEARSE = 3; /* no fields; the answer is READY */
	static final int START = 4; /* become an instance of HANDLER */
	static final int CALL = 5; /* ID first; REQUEST_ID, METHOD, TARGET, HEADERS, BODY */
	static final int UNPACK = 8; /* open the STORED files, and answer ENDED */
	/* types, from the agent */
	static final int READY = 16;
	static final int COMPILED = 17;
	static final int ENTERED = 18;
	static final int ENDED = 19;
	static final int ARCHIVE = 20;
	static final int THREAD_THREW = 21; /* NAME of the thread, TEXT of its exception */
	static final int STARTED = 22; /* no fields: the constructor has returned */
	static final int ANSWER = 23; /* ID, CODE, HEADERS, BODY */
	static final int FAILED = 24; /* ID, OUTCOME, MESSAGE, TEXT */
	static final int LOG = 25; /* STREAM, REQUEST_ID (empty: unknown), TEXT: one line */
	static final int DAMAGED = 26; /* the JVM is unfit for calls; precedes the FAILED */
	static final int SKIPPED = 27; /* ID of a call that will never run */
	static final int AWAITS = 55; /* PORT, OTHER_PORT: how far the start of a server is */
	static final int TEST = 63; /* ID, NAME, TEST_CLASS, MESSAGE, TEST_STATE, TEST_TOTALS */

	/* tags */
	static final int SOURCE = 1; /* bytes of one source file */
	static final int CLASS = 2; /* u16 length of the binary name, name, class file */
	static final int TYPE = 3; /* u8 flags, binary name of a top-level type; see Types */
	static final int DIAGNOSTIC = 4; /* u32 line, u32 column, u8 warning, u16 length, file, text */
	static final int TEXT = 5; /* all diagnostics, or a stack trace */
	static final int OUTCOME = 6; /* u8; the values are below */
	static final int ARG = 7;
	static final int RETURNED = 8; /* what run() returned */
	static final int ENTRY = 9; /* u8: enum jsl_entry */
	static final int RETURN_MAX = 10; /* u32: how many bytes run() may return */
	static final int NAME = 11; /* a type, or the version of the JDK */
	static final int WORN = 12; /* empty: replace this compiler */
	static final int PART = 13; /* the next bytes of the archive */
	static final int MAIN = 14; /* the binary name of the class to start */
	static final int FILE = 15; /* u32 size, name; the content follows the frame */
	static final int THREW = 16; /* u8: the outcome of the exception of a void run() */
	static final int ASSERTIONS = 17; /* empty: as java -ea */
	static final int HANDLER = 18; /* CLASS or CLASS::METHOD */
	static final int CONCURRENCY = 19; /* u32 */
	static final int TRY_START = 20; /* empty: start the handler, and do not call it */
	static final int ID = 21; /* u32: the runner's number for a call */
	static final int REQUEST_ID = 22;
	static final int METHOD = 23;
	static final int TARGET = 24; /* /PATH?QUERY */
	static final int HEADERS = 25; /* name NUL value NUL ... */
	static final int BODY = 26;
	static final int CODE = 27; /* u32: the HTTP status */
	static final int MESSAGE = 28; /* a sentence that names the cause of a failure */
	static final int STREAM = 29; /* u8: 1 for System.out, 2 for System.err */
	static final int START_BY = 30; /* u64: the last System.nanoTime() to start a call */
	static final int EVENT = 31; /* u32: enum jsl_event */
	static final int FUNCTION_NAME = 32;
	static final int FUNCTION_VERSION = 33; /* in decimal */
	static final int MEMORY_MB = 34; /* u32 */
	static final int WALL_MS = 35; /* u32 */
	static final int STORED_NAME = 40; /* of a stored file; its STORED_PATH follows */
	static final int STORED_PATH = 41;
	static final int TASK = 42; /* the directory with the files of the archive */
	static final int JARS = 43; /* the directory with the links of the class path */
	static final int MAIN_CLASS = 44; /* from the manifest, as the next two */
	static final int OPENS = 45;
	static final int EXPORTS = 46;
	static final int JDKS = 47; /* the end of a sentence about a newer Java */
	static final int CHECK = 48; /* u8: only check the archive; 1: look for a handler too */
	static final int RESERVE = 49; /* u64: bytes of the disk that must stay free */
	static final int UNPACKED = 50; /* u64 bytes, u32 links, u32 the Java that NAME needs */
	static final int VARIABLE = 51; /* NAME=VALUE, for System.getenv() */
	static final int PORT = 55; /* u32 */
	static final int OTHER_PORT = 56; /* u32 */
	static final int SUPPORT = 60; /* as SOURCE, for a file of the support */
	static final int JUNIT = 63; /* empty: run the tests */
	static final int TEST_CLASS = 64;
	static final int TEST_STATE = 65; /* u8 outcome, u8 sample, u64 microseconds */
	static final int TEST_TOTALS = 66; /* u32 found, u32 passed, u8 the first failure */

	/* outcomes of COMPILED */
	static final int COMPILE_OK = 0;
	static final int COMPILE_FAILED = 1;
	static final int COMPILE_NO_TYPE = 2;
	static final int COMPILE_TOO_LARGE = 3;
	static final int COMPILE_NO_HANDLER = 4;
	/* outcomes of ENDED and FAILED */
	static final int RUN_RETURNED = 0;
	static final int RUN_THREW = 1; /* run() or main() threw */
	static final int RUN_NO_MEMORY = 2; /* … an OutOfMemoryError */
	static final int RUN_NO_THREADS = 3; /* … because no thread could be started */
	static final int RUN_NO_ENTRY = 4; /* no usable entry point */
	static final int RUN_BAD_TYPE = 5; /* run() returns another type */
	static final int RUN_TOO_LONG = 6; /* run() returned more than RETURN_MAX */
	static final int RUN_NOT_PERMITTED = 7; /* threw because a system call was denied */
	static final int RUN_DISK_FULL = 8; /* … because /tmp is full */
	static final int RUN_NO_CLASS = 9; /* the class of MAIN does not exist */
	static final int RUN_NO_FILE = 10; /* a FILE could not be created */
	static final int RUN_NO_ANSWER = 11; /* a handler ended its call without a whole answer */
	static final int RUN_REFUSED = 12; /* an archive or a jar cannot be used; see MESSAGE */

	private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
	private final DataOutputStream out = new DataOutputStream(bytes);

	Frame(int type) throws IOException {
		out.writeInt(0);
		out.writeByte(type);
	}

	Frame put(int tag, byte[] value) throws IOException {
		out.writeByte(tag);
		out.writeInt(value.length);
		out.write(value);
		return this;
	}

	Frame put(int tag, int value) throws IOException {
		return put(tag, new byte[] {(byte)value});
	}

	Frame put(int tag, String value) throws IOException {
		return put(tag, value.getBytes(StandardCharsets.UTF_8));
	}

	/**
	 * Send the frame in one write. So a program that dies meanwhile leaves no partial
	 * frame.
	 */
	void send(OutputStream to) throws IOException {
		byte[] frame = bytes.toByteArray();
		int length = frame.length - 4;

		frame[0] = (byte)(length >>> 24);
		frame[1] = (byte)(length >>> 16);
		frame[2] = (byte)(length >>> 8);
		frame[3] = (byte)length;
		to.write(frame);
		to.flush();
	}

	/** The number in a field of four bytes. */
	static int u32(byte[] value) {
		return (value[0] & 255) << 24 | (value[1] & 255) << 16 | (value[2] & 255) << 8 |
			value[3] & 255;
	}

	/** Takes the fields of a frame, in their order. */
	interface Visitor {
		void field(int tag, byte[] value);
	}

	/**
	 * Read exactly one frame, because the program's input follows it. Returns its
	 * type, or -1 if the runner has closed the stream.
	 */
	static int read(InputStream from, Visitor visitor) throws IOException {
		DataInputStream in = new DataInputStream(from);
		byte[] frame;
		int type;

		try {
			frame = new byte[in.readInt()];
			in.readFully(frame);
		} catch (EOFException e) {
			return -1;
		}
		in = new DataInputStream(new ByteArrayInputStream(frame));
		type = in.readUnsignedByte();
		while (in.available() > 0) {
			int tag = in.readUnsignedByte();
			byte[] value = new byte[in.readInt()];

			in.readFully(value);
			visitor.field(tag, value);
		}
		return type;
	}
}
