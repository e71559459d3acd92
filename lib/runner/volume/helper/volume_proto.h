/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_VOLUME_PROTO_H
#define JSL_RUNNER_VOLUME_PROTO_H

/*
 * The messages of the runner and jsl-volume on a SOCK_SEQPACKET socket. The runner sends
 * one request. jsl-volume sends a reply for each step or other news, and one at its end.
 * After JSL_VOLUME_BARRIER and JSL_VOLUME_QUIET it waits for a message of one byte.
 */

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#include <jsl/volume.h>

enum {
	JSL_VOLUME_DIR,
	JSL_VOLUME_DIR_MIRROR,
	JSL_VOLUME_DIR_INDEX,
	JSL_VOLUME_DIR_REPOSITORY,
	JSL_VOLUME_DIRS
};

/* Where a sandbox has these directories, restic, and the entry of its user. */
#define JSL_VOLUME_PLACES {"/volume", "/mirror", "/index", "/repository"}
#define JSL_VOLUME_RESTIC "/restic"
#define JSL_VOLUME_PASSWD "/tmp/passwd"

enum {
	JSL_VOLUME_FD_CONTROL = 3,
	JSL_VOLUME_FD_DATA, /* the archive of an export or an import */
	JSL_VOLUME_FD_LOCK, /* only kept open */
	JSL_VOLUME_FD_SELF, /* the program */
	JSL_VOLUME_FD_PASSWORD,
	JSL_VOLUME_FD_ENVIRONMENT,
	JSL_VOLUME_FD_DIRS, /* the first of the directories, if there is no sandbox */
	JSL_VOLUME_FDS = JSL_VOLUME_FD_DIRS + JSL_VOLUME_DIRS
};

enum {
	JSL_VOLUME_BOOT_ID_BYTES = 40,
	JSL_VOLUME_MESSAGE_BYTES = 512,
	JSL_VOLUME_ID_BYTES = 65, /* of a snapshot */
	JSL_VOLUME_TAGS_BYTES = 256,
	JSL_VOLUME_NAME_BYTES = 128, /* of the end of a path */
	JSL_VOLUME_SHORT_ID_LEN = 8,
	JSL_VOLUME_FORGET_BYTES = JSL_VOLUME_SNAPSHOTS_MAX * (JSL_VOLUME_SHORT_ID_LEN + 1)
};

/** The options for restic. A missing text is "". */
struct jsl_volume_restic {
	char program[PATH_MAX], location[PATH_MAX], home[PATH_MAX];
	char host[HOST_NAME_MAX + 1], former_host[HOST_NAME_MAX + 1];
	char snapshot[JSL_VOLUME_ID_BYTES], tags[JSL_VOLUME_TAGS_BYTES];
	char twin[JSL_VOLUME_ID_BYTES], witness[JSL_VOLUME_ID_BYTES];
	char forget[JSL_VOLUME_FORGET_BYTES];
	uint64_t timeout_ms, time_ms, digest, read_percent, is_urgent;
	uint64_t keep_last, keep_hourly, keep_daily, keep_weekly;
};

/** See struct jsl_volume_task_opts. */
struct jsl_volume_request {
	uint64_t kind, compression, max_bytes, reserve_bytes, replicates;
	uint64_t is_sandboxed, has_dir;
	int64_t open_err; /* the runner could not open a directory or a file */
	char open_message[JSL_VOLUME_MESSAGE_BYTES];
	char boot_id[JSL_VOLUME_BOOT_ID_BYTES]; /* "": unknown */
	struct jsl_volume_restic restic;

	char path[JSL_VOLUME_ENTRY_MAX + 1];
	uint64_t is_directory, is_recursive, used_bytes;
	/* Only if JSL_VOLUME_DIR is their parent: the names of dir and index. */
	char dir_name[NAME_MAX + 1], index_name[NAME_MAX + 1];
};

/* Further steps of replies. The first two may come any number of times. */
enum {
	JSL_VOLUME_PROGRESS = 100,
	JSL_VOLUME_LISTED,
	JSL_VOLUME_FOUND_FILE,
	JSL_VOLUME_FOUND_DIRECTORY
};

/** See struct jsl_volume_result. */
struct jsl_volume_reply {
	uint64_t step; /* an enum jsl_volume_step, one of the above, or 0 for the end */
	int64_t err;
	uint64_t bytes, files, may_be_low, digest;
	uint64_t apparent_bytes;
	char longest[JSL_VOLUME_NAME_BYTES];
	uint64_t total_bytes; /* PROGRESS */
	uint64_t time_ms;     /* LISTED */
	char snapshot[JSL_VOLUME_ID_BYTES];
	char message[JSL_VOLUME_MESSAGE_BYTES]; /* LISTED: the tags */
};

static inline bool jsl_volume_has_repository(uint64_t kind)
{
	return kind >= JSL_VOLUME_BACKUP && kind <= JSL_VOLUME_BROWSE_SNAPSHOT;
}

static inline bool jsl_volume_reads_entry(uint64_t kind)
{
	return kind >= JSL_VOLUME_READ_SNAPSHOT && kind <= JSL_VOLUME_BROWSE;
}

/** A rename cannot leave its mount, so these tasks get the parent of dir and index. */
static inline bool jsl_volume_moves_entry(uint64_t kind)
{
	return kind == JSL_VOLUME_PLACE || kind == JSL_VOLUME_REMOVE;
}

/** True if restic writes into the directory of a task of @kind. */
static inline bool jsl_volume_restores(uint64_t kind)
{
	return kind == JSL_VOLUME_RESTORE || kind == JSL_VOLUME_READ_SNAPSHOT;
}

/** True if a task of @kind changes its directory number @dir. */
static inline bool jsl_volume_writes(uint64_t kind, int dir)
{
	if (dir == JSL_VOLUME_DIR_REPOSITORY)
		return kind != JSL_VOLUME_LIST && kind != JSL_VOLUME_RESTORE &&
		       !jsl_volume_reads_entry(kind);
	return dir != JSL_VOLUME_DIR || kind == JSL_VOLUME_IMPORT ||
	       kind == JSL_VOLUME_CLEAR || jsl_volume_restores(kind) ||
	       kind >= JSL_VOLUME_STAGE;
}

/** True if a task of @kind runs at normal priority from its start. */
static inline bool jsl_volume_is_urgent(uint64_t kind, uint64_t is_urgent)
{
	return kind == JSL_VOLUME_IMPORT || kind == JSL_VOLUME_RESTORE ||
	       kind == JSL_VOLUME_LIST || kind >= JSL_VOLUME_READ_SNAPSHOT ||
	       (kind == JSL_VOLUME_BACKUP && is_urgent != 0);
}

#endif
