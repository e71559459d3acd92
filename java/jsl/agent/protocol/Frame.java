/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.protocol;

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
public final class Frame {
	/** Of a frame: length and type. Of a field: tag and length. */
	static final int HEAD_BYTES = 5;
	/** The most bytes in the BODY of a frame DATA. */
	public static final int DATA_MAX = 64 << 10;

	/* types, to the agent */
	static final int COMPILE = 1;
	public static final int RUN = 2;
	public static final int REHEARSE = 3; /* no fields; the answer is READY */
	public static final int START = 4; /* become an instance of HANDLER */
	public static final int CALL = 5; /* ID first; REQUEST_ID, METHOD, TARGET, HEADERS, BODY */
	public static final int SYNC = 6; /* ID; the response is SYNCED */
	public static final int UNPACK = 8; /* open the STORED files, and answer ENDED */
	public static final int DETACH = 9; /* ID: the call continues, but no longer needs a place */
	public static final int CANCEL = 10; /* ID: both streams of the call have failed */
	public static final int PREPARE = 11; /* ID: the instance is about to hibernate */
	public static final int EXIT = 12; /* run the shutdown hooks, and keep reading */
	/* types, from the agent */
	public static final int READY = 16;
	public static final int COMPILED = 17;
	public static final int ENTERED = 18;
	public static final int ENDED = 19;
	public static final int ARCHIVE = 20;
	public static final int THREAD_THREW = 21; /* NAME of the thread, TEXT of its exception */
	public static final int STARTED = 22; /* no fields: the constructor has returned */
	public static final int ANSWER = 23; /* ID, CODE, HEADERS, BODY */
	public static final int FAILED = 24; /* ID, OUTCOME, MESSAGE, TEXT */
	public static final int LOG = 25; /* STREAM, REQUEST_ID (empty: unknown), TEXT: one line */
	public static final int DAMAGED = 26; /* the JVM is unfit for calls; precedes the FAILED */
	public static final int SKIPPED = 27; /* ID of a call that will never run */
	public static final int SYNCED = 28; /* ID: the handlers of all ended calls have returned */
	public static final int EXHAUSTED = 29; /* no fields: the JVM has run out of memory */
	public static final int HEAD = 30; /* ID, CODE, HEADERS, ENDLESS; the body is a stream */
	public static final int FINISHED = 31; /* ID: the regular end of a call after its HEAD */
	public static final int PREPARED = 38; /* the ID of a PREPARE */
	public static final int HEAP = 45; /* USED_KB */
	public static final int CAPTURED = 46; /* ID (0: unknown), MESSAGE (empty: success) */
	public static final int CLASS_LIST = 47; /* PART */
	public static final int AWAITS = 55; /* PORT, OTHER_PORT, PROBE: the progress of a start */
	public static final int PROBED = 56; /* PROBE: the result of a health check */
	public static final int LISTENS = 57; /* no fields: a command has opened the PORT */
	public static final int TEST = 63; /* ID, NAME, TEST_CLASS, MESSAGE, TEST_STATE, TEST_TOTALS */
	/* types for streams, in both directions */
	public static final int DATA = 33; /* ID, BODY */
	public static final int END = 34; /* ID */
	public static final int WINDOW = 36; /* ID, CREDIT */
	public static final int STOP = 37; /* ID: the receiver wants no more bytes */

	/* tags */
	public static final int SOURCE = 1; /* bytes of one source file */
	public static final int CLASS = 2; /* u16 length of the binary name, name, class file */
	public static final int TYPE = 3; /* u8 flags, binary name of a top-level type; see Types */
	/* u32 line, u32 column, u8 warning, u16 length, file, text */
	public static final int DIAGNOSTIC = 4;
	public static final int TEXT = 5; /* all diagnostics, or a stack trace */
	public static final int OUTCOME = 6; /* u8; the values are below */
	public static final int ARG = 7;
	public static final int RETURNED = 8; /* what run() returned */
	public static final int ENTRY = 9; /* u8: enum jsl_entry */
	public static final int RETURN_MAX = 10; /* u32: how many bytes run() may return */
	public static final int NAME = 11; /* a type, or the version of the JDK */
	public static final int WORN = 12; /* empty: replace this compiler */
	public static final int PART = 13; /* the next bytes of an archive or a class list */
	public static final int MAIN = 14; /* the binary name of the class to start */
	public static final int FILE = 15; /* u32 size, name; the content follows the frame */
	public static final int THREW = 16; /* u8: the outcome of the exception of a void run() */
	public static final int ASSERTIONS = 17; /* empty: as java -ea */
	public static final int HANDLER = 18; /* CLASS or CLASS::METHOD */
	public static final int CONCURRENCY = 19; /* u32 */
	public static final int TRY_START = 20; /* empty: start the handler, and do not call it */
	public static final int ID = 21; /* u32: the runner's number for a call */
	public static final int REQUEST_ID = 22;
	public static final int METHOD = 23;
	public static final int TARGET = 24; /* /PATH?QUERY */
	public static final int HEADERS = 25; /* name NUL value NUL ... */
	public static final int BODY = 26;
	public static final int CODE = 27; /* u32: the HTTP status */
	public static final int MESSAGE = 28; /* a sentence that names the cause of a failure */
	public static final int STREAM = 29; /* u8: 1 for System.out, 2 for System.err */
	public static final int START_BY = 30; /* u64: the last System.nanoTime() to start a call */
	static final int EVENT = 31; /* u32: enum jsl_event */
	static final int FUNCTION_NAME = 32;
	static final int FUNCTION_VERSION = 33; /* in decimal */
	static final int MEMORY_MB = 34; /* u32 */
	static final int WALL_MS = 35; /* u32 */
	static final int SCHEDULED_MS = 36; /* u64: since 1970 */
	static final int START_MS = 37; /* u32 */
	public static final int USED_KB = 38; /* u32 */
	public static final int STORED_NAME = 40; /* of a stored file; its STORED_PATH follows */
	public static final int STORED_PATH = 41;
	public static final int TASK = 42; /* the directory with the files of the archive */
	public static final int JARS = 43; /* the directory with the links of the class path */
	public static final int MAIN_CLASS = 44; /* from the manifest, as the next two */
	public static final int OPENS = 45;
	public static final int EXPORTS = 46;
	public static final int JDKS = 47; /* the end of a sentence about a newer Java */
	public static final int CHECK = 48; /* u8: only check the archive; 1: look for a handler too */
	public static final int RESERVE = 49; /* u64: bytes of the disk that must stay free */
	public static final int UNPACKED = 50; /* u64 bytes, u32 links, u32 the Java that NAME needs */
	public static final int VARIABLE = 51; /* NAME=VALUE, for System.getenv() */
	public static final int JAVA_AGENT = 52; /* PATH or PATH=ARGS */
	static final int REMOTE_CLIENTS = 53; /* empty: calls may come from a private address */
	static final int HEALTH_PORT = 54; /* u32 */
	public static final int PORT = 55; /* u32 */
	public static final int OTHER_PORT = 56; /* u32 */
	static final int PROBE_TARGET = 57; /* a path for GET, or "*" for OPTIONS */
	public static final int PROBE = 58; /* u32: a result of Probe */
	public static final int IDLE = 59; /* u32: 1 if a server with an OTHER_PORT is idle */
	public static final int SUPPORT = 60; /* as SOURCE, for a file of the support */
	public static final int JUNIT = 63; /* empty: run the tests; "samples": only the samples */
	public static final int TEST_CLASS = 64;
	public static final int TEST_STATE = 65; /* u8 outcome, u8 sample, u64 microseconds */
	public static final int TEST_TOTALS = 66; /* u32 found, u32 passed, u8 the first failure */
	public static final int ARCHIVE_MB = 80; /* u32; Layout explains it and the next five */
	public static final int SIZE_REMEDY = 81;
	public static final int MAIN_JAR = 82;
	public static final int CLASS_PATH = 83; /* one entry */
	public static final int ADDED_FILES = 84; /* u32 */
	public static final int FOR_HANDLER = 85; /* u32 its Java version, u8 it names a method */
	public static final int NATIVE_ACCESS = 86; /* from the manifest, as the next one */
	public static final int LAUNCHER_AGENT = 87;
	public static final int DIRECTORY = 88; /* empty; replaces TASK in the directory layout */
	public static final int FLAGS = 90; /* u32; the bits are below */
	public static final int CREDIT = 91; /* u32: further bytes that the sender may send */
	public static final int ENDLESS = 92; /* empty: the response is an event stream */
	static final int CANDIDATE = 93; /* empty: the start tests a new deployment */
	public static final int VOLUME = 94; /* its path below the working directory */
	static final int SETTLES = 95; /* empty: a server is ready only when its start has ended */
	static final int PORTLESS = 110; /* empty: a background service that takes no calls */
	static final int COMMAND = 111; /* the class to run once, or empty for the usual one */
	public static final int ABSENT_VOLUME = 112; /* with CHECK: where the command will have one */
	public static final int EXTRACT = 113; /* empty: part of the layout */
	public static final int FILE_TIME = 114; /* u64: ms since 1970, for unpacked files */

	/* flags of CALL */
	public static final int CALL_MAY_STREAM = 1; /* event streams and large responses */
	public static final int CALL_FLUSH = 2; /* every flush starts a stream */
	public static final int CALL_WEBSOCKET = 4; /* the request is a handshake */
	public static final int CALL_FOLLOWS = 256; /* a stream follows the request */
	public static final int CALL_BOUNDED = 512; /* the size limit also applies to a stream */

	/* outcomes of COMPILED */
	public static final int COMPILE_OK = 0;
	public static final int COMPILE_FAILED = 1;
	public static final int COMPILE_NO_TYPE = 2;
	public static final int COMPILE_TOO_LARGE = 3;
	public static final int COMPILE_NO_HANDLER = 4;
	/* outcomes of ENDED and FAILED */
	public static final int RUN_RETURNED = 0;
	public static final int RUN_THREW = 1; /* run() or main() threw */
	public static final int RUN_NO_MEMORY = 2; /* … an OutOfMemoryError */
	public static final int RUN_NO_THREADS = 3; /* … because no thread could be started */
	public static final int RUN_NO_ENTRY = 4; /* no usable entry point */
	public static final int RUN_BAD_TYPE = 5; /* run() returns another type */
	public static final int RUN_TOO_LONG = 6; /* run() returned more than RETURN_MAX */
	public static final int RUN_NOT_PERMITTED = 7; /* threw because a system call was denied */
	public static final int RUN_DISK_FULL = 8; /* … because /tmp is full */
	public static final int RUN_NO_CLASS = 9; /* the class of MAIN does not exist */
	public static final int RUN_NO_FILE = 10; /* a FILE could not be created */
	public static final int RUN_NO_ANSWER = 11; /* a call ended without a complete response */
	public static final int RUN_REFUSED = 12; /* an archive or a jar cannot be used; see MESSAGE */
	public static final int RUN_TIMED_OUT = 13; /* a server has not responded within WALL_MS */

	private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
	private final DataOutputStream out = new DataOutputStream(bytes);

	public Frame(int type) throws IOException {
		out.writeInt(0);
		out.writeByte(type);
	}

	public Frame put(int tag, byte[] value) throws IOException {
		out.writeByte(tag);
		out.writeInt(value.length);
		out.write(value);
		return this;
	}

	public Frame put(int tag, int value) throws IOException {
		return put(tag, new byte[] {(byte)value});
	}

	public Frame put(int tag, String value) throws IOException {
		return put(tag, value.getBytes(StandardCharsets.UTF_8));
	}

	/**
	 * Send the frame in one write. So a program that dies meanwhile leaves no partial
	 * frame.
	 */
	public void send(OutputStream to) throws IOException {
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
	public static int u32(byte[] value) {
		return (value[0] & 255) << 24 | (value[1] & 255) << 16 | (value[2] & 255) << 8 |
			value[3] & 255;
	}

	/** Takes the fields of a frame, in their order. */
	public interface Visitor {
		void field(int tag, byte[] value);
	}

	/**
	 * Read exactly one frame, because the program's input follows it. Returns its
	 * type, or -1 if the runner has closed the stream.
	 */
	public static int read(InputStream from, Visitor visitor) throws IOException {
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
