/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_VOLUME_PROTO_H
#define JSL_RUNNER_VOLUME_PROTO_H

/*
 * The messages of the runner and jsl-volume on a SOCK_SEQPACKET socket. The runner sends
 * one request. jsl-volume sends a reply for each step of a mirror task, and one at its
 * end. After JSL_VOLUME_BARRIER and JSL_VOLUME_QUIET it waits for a message of one byte.
 */

#include <stdint.h>

enum { JSL_VOLUME_DIR, JSL_VOLUME_DIR_MIRROR, JSL_VOLUME_DIR_INDEX, JSL_VOLUME_DIRS };

/* Where a sandbox has these directories. */
#define JSL_VOLUME_PLACES {"/volume", "/mirror", "/index"}

enum {
	JSL_VOLUME_FD_CONTROL = 3,
	JSL_VOLUME_FD_DATA, /* the archive of an export or an import */
	JSL_VOLUME_FD_LOCK, /* only kept open */
	JSL_VOLUME_FD_SELF, /* the program */
	JSL_VOLUME_FD_DIRS, /* the first of the directories, if there is no sandbox */
	JSL_VOLUME_FDS = JSL_VOLUME_FD_DIRS + JSL_VOLUME_DIRS
};

enum { JSL_VOLUME_BOOT_ID_BYTES = 40, JSL_VOLUME_MESSAGE_BYTES = 512 };

/** See struct jsl_volume_task_opts. */
struct jsl_volume_request {
	uint64_t kind, compression, max_bytes, reserve_bytes;
	uint64_t is_sandboxed;
	int64_t dir_err; /* the runner could not open a directory */
	char boot_id[JSL_VOLUME_BOOT_ID_BYTES]; /* "": unknown */
};

/** See struct jsl_volume_result. */
struct jsl_volume_reply {
	uint64_t step; /* an enum jsl_volume_step, or 0 for the end */
	int64_t err;
	uint64_t bytes, files, may_be_low;
	char message[JSL_VOLUME_MESSAGE_BYTES];
};

#endif
