/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_VM_FRAME_H
#define JSL_RUNNER_JVM_VM_FRAME_H

/*
 * Frames between the runner and its JVMs: u32 length of the rest, u8 type, then fields of
 * u8 tag, u32 length and that many bytes. Numbers are big-endian. A reader skips unknown
 * tags. The other side is Frame.java.
 *
 * The submitted program controls its run JVM, so a frame from there may be forged.
 *
 * Handlers
 *
 * COMPILE with HANDLER asks the compiler to check that class, or to look for a handler if
 * the field is empty. COMPILED then has HANDLER, which is empty for a program. Or it has
 * the outcome NO_HANDLER and a MESSAGE.
 *
 * START turns a waiting run JVM into an instance. The agent answers STARTED, or it sends
 * ENDED and exits. CALL frames may follow START at once. Each gets one ANSWER or one
 * FAILED, in any order, unless the handler never ends the call. Calls beyond CONCURRENCY
 * wait in the pipe. When its input ends, the JVM runs its shutdown hooks and exits.
 * System.out and System.err become LOG frames; only bytes that bypass them arrive on
 * descriptors 1 and 2.
 *
 * A handler may keep running after its ANSWER. The agent responds to the latest SYNC with
 * SYNCED as soon as the handlers of all calls that have ended have returned.
 *
 * RUN with HANDLER is a job: one POST / with the rest of the input as its body, or with
 * TRY_START only the start. The output is that of a program. ENDED has the answer in CODE
 * and RETURNED.
 *
 * With HANDLER, both frames have EVENT, MEMORY_MB and WALL_MS, and may have FUNCTION_NAME
 * and FUNCTION_VERSION. RUN may have SCHEDULED_MS. Only a handler for Lambda sees them.
 *
 * If a handler fails, FAILED or ENDED has OUTCOME and MESSAGE, and perhaps a trace in
 * TEXT.
 *
 * Servers
 *
 * START and RUN have PORT in place of HANDLER: the port that the server should get, or 0
 * for any. MAIN and ARG are those of a program. Until the server listens, the agent sends
 * AWAITS with the PORT that it has chosen, and with an OTHER_PORT that the server has
 * opened. With PROBE_TARGET, it then probes the server, and AWAITS has the last result in
 * PROBE. When the server is ready, the agent sends AWAITS with PORT 0, and the rest is
 * as for a handler. PROBE is then 0 too, unless the server has not responded in HTTP/1.1.
 * The agent gives up on "*", without that frame, when the runner sends SYNC.
 *
 * The agent of an instance keeps probing a path, and sends each result as PROBED. It
 * fails a call after WALL_MS, and closes the call's connection.
 *
 * Streams
 *
 * A call is streamed from its CALL if that has the flag FOLLOWS, and otherwise from its
 * HEAD. The runner alone then decides about its time and its place. HEAD replaces ANSWER
 * if the FLAGS of the call allow that, and FINISHED or FAILED then ends the call. A 101
 * is always a HEAD. The end of a call ends both of its streams, and both sides ignore
 * later frames for them.
 *
 * DATA, END, ABORT, WINDOW and STOP are the frames of request/flow.h. The runner sends
 * the request's stream and receives the response's, so the ID and the direction identify
 * a stream. The agent grants credit only after it has started the call, and for a
 * handshake only after the 101. It keeps reading its input while a streamed call is open.
 *
 * DETACH frees the place of a server's call, which continues. CANCEL fails both streams
 * of a call, and the agent ends it as soon as no thread is running its handler.
 *
 * EXIT starts the shutdown hooks of a server while the agent still relays WebSockets.
 *
 * Commands
 *
 * START with COMMAND runs a program, whose standard input follows the frame. The agent
 * sends STARTED before it looks for the entry point. With CHECK it sends only ENDED.
 *
 * Hibernation
 *
 * PREPARE tells an idle instance that it will be suspended (W24). The agent closes its
 * idle connections to the server, frees memory, starts a twin if it can and has none, and
 * responds with PREPARED. Further frames may follow PREPARE at once, and shorten the
 * preparation. The agent needs no frame after a wake or a cancelled hibernation.
 *
 * Files
 *
 * RUN and START have STORED_NAME and STORED_PATH for each stored file. With a bundle they
 * have JARS and JDKS. With an archive they have TASK and the fields of its manifest; RUN
 * with CHECK then only checks the class to start, and ENDED has HANDLER.
 *
 * START has VOLUME if the agent could otherwise write files of the job into a volume.
 *
 * UNPACK fills a bundle. It has JARS, RESERVE, FILE_TIME, perhaps TASK, the layout, and
 * the bundle's stored files. ENDED has the fields of the manifest, NAME and UNPACKED.
 *
 * In all these cases ENDED may have the outcome REFUSED with a MESSAGE.
 *
 * Class archives
 *
 * An instance whose JVM lists its classes sends that list in CLASS_LIST frames. ARCHIVE
 * to a run JVM has the list in PART. The agent responds with the archive, in the PART of
 * further ARCHIVE frames, and with ENDED.
 *
 * Tests
 *
 * RUN with JUNIT runs the tests among the types, or among those that ARG names. The agent
 * sends TEST for each test that it finds, and again when the test begins and ends. IDs
 * count from 0. ENDED follows the last test, or refuses the job as above.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct evbuffer;

#define JSL_RUNNER__FRAME_HEAD	5	    /* length and type */
#define JSL_RUNNER__FIELD_HEAD	5	    /* tag and length */
#define JSL_RUNNER__CLASSES_MAX (16u << 20) /* all class files of a job */
#define JSL_RUNNER__BODY_MAX	(6u << 20)  /* of an ANSWER */
#define JSL_RUNNER__HEADERS_MAX (64u << 10) /* of an ANSWER */
#define JSL_RUNNER__LINE_MAX	(8u << 10)  /* of a LOG; the agent splits longer lines */

enum jsl_runner__frame_type {
	JSL_FRAME_COMPILE = 1,
	JSL_FRAME_RUN = 2,
	JSL_FRAME_REHEARSE = 3, /* no fields; the answer is READY */
	JSL_FRAME_START = 4,	/* HANDLER, CONCURRENCY; FILE and ASSERTIONS as in RUN */
	JSL_FRAME_CALL = 5,	/* ID first; REQUEST_ID, METHOD, TARGET, HEADERS, BODY */
	JSL_FRAME_SYNC = 6,	/* ID */
	JSL_FRAME_UNPACK = 8,
	JSL_FRAME_DETACH = 9,	/* ID */
	JSL_FRAME_CANCEL = 10,	/* ID */
	JSL_FRAME_PREPARE = 11, /* ID */
	JSL_FRAME_EXIT = 12,	/* ID: 0 */
	JSL_FRAME_READY = 16,
	JSL_FRAME_COMPILED = 17,
	JSL_FRAME_ENTERED = 18,
	JSL_FRAME_ENDED = 19,
	JSL_FRAME_ARCHIVE = 20,
	JSL_FRAME_THREAD_THREW = 21, /* NAME of the thread, TEXT of its exception */
	JSL_FRAME_STARTED = 22,	     /* no fields: the constructor has returned */
	JSL_FRAME_ANSWER = 23,	     /* ID, CODE, HEADERS, BODY */
	JSL_FRAME_FAILED = 24,	     /* ID, OUTCOME, MESSAGE, TEXT */
	JSL_FRAME_LOG = 25,	/* STREAM, REQUEST_ID (empty: unknown), TEXT: one line */
	JSL_FRAME_DAMAGED = 26, /* the JVM is unfit for calls; precedes the FAILED */
	JSL_FRAME_SKIPPED = 27, /* ID: the call was not started */
	JSL_FRAME_SYNCED = 28,	/* the ID of a SYNC */
	JSL_FRAME_EXHAUSTED = 29,  /* no fields: the JVM has run out of memory */
	JSL_FRAME_HEAD = 30,	   /* ID, CODE, HEADERS; ENDLESS for an event stream */
	JSL_FRAME_FINISHED = 31,   /* ID */
	JSL_FRAME_DATA = 33,	   /* ID, BODY; these five go in both directions */
	JSL_FRAME_END = 34,	   /* ID */
	JSL_FRAME_ABORT = 35,	   /* ID */
	JSL_FRAME_WINDOW = 36,	   /* ID, CREDIT */
	JSL_FRAME_STOP = 37,	   /* ID */
	JSL_FRAME_PREPARED = 38,   /* the ID of a PREPARE */
	JSL_FRAME_HEAP = 45,	   /* USED_KB, whenever that has changed */
	JSL_FRAME_CAPTURED = 46,   /* ID (0: unknown), MESSAGE (empty: success); W33 */
	JSL_FRAME_CLASS_LIST = 47, /* PART */
	JSL_FRAME_AWAITS = 55,	   /* PORT, OTHER_PORT, PROBE, IDLE */
	JSL_FRAME_PROBED = 56,	   /* PROBE */
	JSL_FRAME_LISTENS = 57,	   /* no fields: a command has opened the PORT */
	JSL_FRAME_TEST = 63 /* ID, NAME, TEST_CLASS, MESSAGE, TEST_STATE, TEST_TOTALS */
};

enum jsl_runner__tag {
	JSL_TAG_SOURCE = 1,
	JSL_TAG_CLASS = 2,
	JSL_TAG_TYPE = 3,
	JSL_TAG_DIAGNOSTIC = 4,
	JSL_TAG_TEXT = 5,
	JSL_TAG_OUTCOME = 6,
	JSL_TAG_ARG = 7,
	JSL_TAG_RETURNED = 8,
	JSL_TAG_ENTRY = 9,
	JSL_TAG_RETURN_MAX = 10,
	JSL_TAG_NAME = 11,
	JSL_TAG_WORN = 12,
	JSL_TAG_PART = 13,
	JSL_TAG_MAIN = 14,
	JSL_TAG_FILE = 15,
	JSL_TAG_THREW = 16, /* the outcome of the exception of a void run() */
	JSL_TAG_ASSERTIONS = 17,
	JSL_TAG_HANDLER = 18,	  /* CLASS or CLASS::METHOD */
	JSL_TAG_CONCURRENCY = 19, /* u32 */
	JSL_TAG_TRY_START = 20,	  /* empty */
	JSL_TAG_ID = 21,	  /* u32: the runner's number for a call */
	JSL_TAG_REQUEST_ID = 22,
	JSL_TAG_METHOD = 23,
	JSL_TAG_TARGET = 24,  /* /PATH?QUERY */
	JSL_TAG_HEADERS = 25, /* name NUL value NUL ... */
	JSL_TAG_BODY = 26,
	JSL_TAG_CODE = 27,     /* u32: the HTTP status, unchecked */
	JSL_TAG_MESSAGE = 28,  /* a sentence that names the cause of a failure */
	JSL_TAG_STREAM = 29,   /* u8: 1 for System.out, 2 for System.err */
	JSL_TAG_START_BY = 30, /* u64: nanoseconds of CLOCK_MONOTONIC; see calls.h */
	JSL_TAG_EVENT = 31,    /* u32: enum jsl_event */
	JSL_TAG_FUNCTION_NAME = 32,
	JSL_TAG_FUNCTION_VERSION = 33, /* in decimal */
	JSL_TAG_MEMORY_MB = 34,	       /* u32 */
	JSL_TAG_WALL_MS = 35,	       /* u32 */
	JSL_TAG_SCHEDULED_MS = 36,     /* u64: since 1970 */
	JSL_TAG_START_MS = 37,	       /* u32 */
	JSL_TAG_USED_KB = 38,	       /* u32 */
	JSL_TAG_STORED_NAME = 40,      /* its STORED_PATH follows */
	JSL_TAG_STORED_PATH = 41,
	JSL_TAG_TASK = 42, /* the directories of a bundle */
	JSL_TAG_JARS = 43,
	JSL_TAG_MAIN_CLASS = 44, /* from the manifest, as the next two */
	JSL_TAG_OPENS = 45,
	JSL_TAG_EXPORTS = 46,
	JSL_TAG_JDKS = 47,	 /* the end of a sentence about a newer Java */
	JSL_TAG_CHECK = 48,	 /* u8: 1 to look for a handler */
	JSL_TAG_RESERVE = 49,	 /* u64: bytes of the disk that must stay free */
	JSL_TAG_UNPACKED = 50,	 /* u64 bytes, u32 links, u32 the Java that NAME needs */
	JSL_TAG_VARIABLE = 51,	 /* NAME=VALUE, for System.getenv(); in RUN and START */
	JSL_TAG_JAVA_AGENT = 52, /* PATH or PATH=ARGS of -javaagent; in RUN and START */
	JSL_TAG_REMOTE_CLIENTS = 53, /* empty: calls may come from a private address */
	JSL_TAG_HEALTH_PORT = 54,    /* u32: for PROBE_TARGET; 0: the server's port */
	JSL_TAG_PORT = 55,	     /* u32 */
	JSL_TAG_OTHER_PORT = 56,     /* u32 */
	JSL_TAG_PROBE_TARGET = 57,   /* a path for GET, or "*" for OPTIONS */
	JSL_TAG_PROBE = 58,	     /* u32: see result/probe.h */
	JSL_TAG_IDLE = 59,	     /* u32: 1 if a server with an OTHER_PORT is idle */
	JSL_TAG_SUPPORT = 60,	     /* as SOURCE, for a file of jsl_spec.support */
	JSL_TAG_JUNIT = 63,	     /* empty, or "samples" to run only the samples */
	JSL_TAG_TEST_CLASS = 64,
	JSL_TAG_TEST_STATE = 65,  /* u8 enum jsl_test_outcome, u8 sample, u64 µs */
	JSL_TAG_TEST_TOTALS = 66, /* u32 found, u32 passed, u8 the first failure */
	JSL_TAG_ARCHIVE_MB = 80,  /* u32; it and the next five are the layout */
	JSL_TAG_SIZE_REMEDY = 81, /* a sentence that says how to raise ARCHIVE_MB */
	JSL_TAG_MAIN_JAR = 82,
	JSL_TAG_CLASS_PATH = 83,    /* one entry */
	JSL_TAG_ADDED_FILES = 84,   /* u32: the stored files that follow the jars */
	JSL_TAG_FOR_HANDLER = 85,   /* u32 its Java version, u8 it names a method */
	JSL_TAG_NATIVE_ACCESS = 86, /* from the manifest, as the next one */
	JSL_TAG_LAUNCHER_AGENT = 87,
	JSL_TAG_DIRECTORY = 88, /* empty; replaces TASK in the directory layout */
	JSL_TAG_FLAGS = 90,   /* u32: jsl_call.flags and those below; in CALL, unless 0 */
	JSL_TAG_CREDIT = 91,  /* u32: further bytes */
	JSL_TAG_ENDLESS = 92, /* empty */
	JSL_TAG_CANDIDATE = 93, /* empty: see jsl_instance_opts.is_candidate */
	JSL_TAG_VOLUME = 94,	/* its path below the working directory */
	JSL_TAG_SETTLES = 95,	/* empty: a server is ready when its start has ended */
	JSL_TAG_PORTLESS = 110, /* empty: a background service that takes no calls */
	JSL_TAG_COMMAND = 111,	/* the class to run once, or empty for the usual one */
	JSL_TAG_ABSENT_VOLUME =
		112,		 /* with CHECK: where the command will have a volume */
	JSL_TAG_EXTRACT = 113,	 /* empty: part of the layout; see jsl_spec.extract */
	JSL_TAG_FILE_TIME = 114, /* u64: ms since 1970, for unpacked files */
};

enum jsl_runner__call_flag {
	JSL_FLAG_FOLLOWS = 1 << 8, /* the request has a stream, and BODY is empty */
	JSL_FLAG_BOUNDED = 1 << 9  /* a streamed response also has at most _BODY_MAX */
};

enum jsl_runner__compile_outcome {
	JSL_COMPILE_OK,
	JSL_COMPILE_FAILED,
	JSL_COMPILE_NO_TYPE,
	JSL_COMPILE_TOO_LARGE,
	JSL_COMPILE_NO_HANDLER
};

enum jsl_runner__run_outcome {
	JSL_RUN_RETURNED,
	JSL_RUN_THREW,
	JSL_RUN_NO_MEMORY,
	JSL_RUN_NO_THREADS,
	JSL_RUN_NO_ENTRY,
	JSL_RUN_BAD_TYPE,
	JSL_RUN_TOO_LONG,
	JSL_RUN_NOT_PERMITTED,
	JSL_RUN_DISK_FULL,
	JSL_RUN_NO_CLASS,
	JSL_RUN_NO_FILE,
	JSL_RUN_NO_ANSWER, /* a handler ended its call without a whole answer */
	JSL_RUN_REFUSED, /* an archive or a jar cannot be used; never the end of a call */
	JSL_RUN_TIMED_OUT /* a server has not responded within WALL_MS */
};

struct jsl_runner__field {
	uint8_t tag;
	const uint8_t *data; /* borrowed from the frame */
	uint32_t len;
};

/** Walks the fields of a frame's payload. */
struct jsl_runner__reader {
	const uint8_t *at, *end;
};

/** Read the next field. Returns false at the end, or if the rest is malformed. */
bool jsl_runner__frame_next(struct jsl_runner__reader *r,
			    struct jsl_runner__field *ret_field);

/** Append the head of a frame whose fields have @payload bytes. Returns 0 or -ENOMEM. */
int jsl_runner__frame_begin(struct evbuffer *to, uint8_t type, size_t payload);

/** Append one field. Returns 0 or -ENOMEM. */
int jsl_runner__frame_put(struct evbuffer *to, uint8_t tag, const void *data, size_t len);

/** The same for a @text, which may be NULL. */
int jsl_runner__frame_put_text(struct evbuffer *to, uint8_t tag, const char *text);

/**
 * Look at the first frame in @from.
 *
 * Returns 1 with its type and the length of its fields; 0 if more bytes are needed;
 * JSL_E_MALFORMED if it is empty or longer than @max.
 */
int jsl_runner__frame_peek(struct evbuffer *from, size_t max, uint8_t *ret_type,
			   size_t *ret_payload);

/** The same for a frame that begins with @head, and of which @available bytes exist. */
int jsl_runner__frame_parse(const uint8_t *head, size_t available, size_t max,
			    uint8_t *ret_type, size_t *ret_payload);

/** The bytes that complete the first head or frame in @from; SIZE_MAX if it is whole. */
size_t jsl_runner__frame_missing(struct evbuffer *from);

/** The HTTP status in the CODE field @f, or 0 if it has none. */
uint32_t jsl_runner__http_status(const struct jsl_runner__field *f);

/** Copy @f to *@text (given), unless that is set already. Returns 0 or -ENOMEM. */
int jsl_runner__field_keep_text(char **text, const struct jsl_runner__field *f);

#endif
