/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_WRITER_PROTO_H
#define JSL_IO_WRITER_PROTO_H

/*
 * What a node and its jsl-writer say to each other on a socket pair. The node sends
 * commands, and `len` bytes after each. The writer carries them out in their order. It
 * answers those that ask for it, with the number of the command. An answer of -ENOSPC is
 * only a report: the writer tries again until there is room. If the writer cannot go on,
 * its last answer has JSL_WRITER_ENDED in the number.
 *
 * A node of 0.2 that runs during an upgrade may start the new writer. So the layout of
 * the messages and the meaning of their values stay.
 */

#include <stdint.h>

#define JSL_WRITER_NAME_MAX 32
#define JSL_WRITER_ENDED    (UINT64_C(1) << 63)

enum jsl_writer_op {
	JSL_WRITER_PUT = 1, /* write `len` bytes at `offset` of the file `name` */
	JSL_WRITER_MOVE,    /* rename `name` to `to` */
	JSL_WRITER_DROP,    /* remove `name`, if it is there */
	/* Overwrite whole blocks at `offset` and at `offset + copy`, with one sync. */
	JSL_WRITER_SLOT,
	/* Write the start of `name`, which may be new. It is always answered, and the
	 * writer goes on after an error. */
	JSL_WRITER_NOTE,
	JSL_WRITER_CLEAR /* remove the directory `name` and its files, if possible */
};

enum {
	JSL_WRITER_CREATE = 1, /* the file begins anew */
	JSL_WRITER_SYNC = 2,   /* it must be durable before the answer */
	JSL_WRITER_ANSWER = 4
};

struct jsl_writer_command {
	uint32_t op, flags;
	uint64_t number;
	uint64_t offset, len;
	union {
		uint64_t allocate; /* PUT with CREATE: disk space for so many bytes */
		uint64_t copy;	   /* SLOT */
	};
	char name[JSL_WRITER_NAME_MAX], to[JSL_WRITER_NAME_MAX];
};

struct jsl_writer_answer {
	uint64_t number;
	int64_t err; /* 0 or -errno */
};

/*
 * Descriptors of the writer. It holds the locks until all is written. Its standard
 * streams lead nowhere, because the dynamic loader may print to them. A node of 0.2
 * passes no argument, and has the first three of these in their place.
 */
enum {
	JSL_WRITER_FD_SOCKET = 3,
	JSL_WRITER_FD_DIR,
	JSL_WRITER_FD_LOCK,
	JSL_WRITER_FD_RECORD_LOCK,
	JSL_WRITER_FDS
};

#define JSL_WRITER_ARG "--fd=3"

#endif
