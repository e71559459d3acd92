/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_LOGS_H
#define JSL_LOGS_LOGS_H

/*
 * The logs of the functions on a worker (W17). A line goes into the tail of its log, in
 * memory, and a thread copies it to the files. Call every function on the loop; only
 * jsl_logs_free() waits for the disk.
 *
 *	append -> tail -> batch -> files -> folder
 *	            \-> page <----------------/
 */

#include <jsl/log.h>

#include "app/logs/files.h"

struct event_base;
struct jsl_logs;
struct jsl_function_log;

struct jsl_logs_opts {
	struct event_base *base;
	const struct jsl_log *node_log;	  /* borrowed; it gets the failures of the disk */
	uint64_t worker;		  /* its id, as cursors name it */
	uint64_t wall_us;		  /* the present time */
	struct jsl_logs_files_opts files; /* without a dir, logs are only in memory */
	/** Gives the key of the function that has @name now, or returns false. */
	bool (*identify)(void *arg, const char *name, struct jsl_logs_key *ret_key);
	/** @reply is borrowed. It is NULL if the query is malformed or cannot be served.
	 */
	void (*reply)(void *arg, uint64_t id, struct jsl_blob *reply);
	void *arg;
};

struct jsl_logs_stats {
	uint64_t memory_bytes, file_bytes;
	uint64_t dropped_lines; /* that left memory before they were written */
};

/** Returns 0 with *@ret_logs (given), or -errno. */
int jsl_logs_new(struct jsl_logs **ret_logs, const struct jsl_logs_opts *opts);

/** Writes the remaining lines. Close all logs first. No callback follows. NULL is fine.
 */
void jsl_logs_free(struct jsl_logs *l);

/**
 * Delete the logs of the functions that are gone. Call this after each change, when
 * identify() knows all functions. The disk and the queries wait for the first call.
 */
void jsl_logs_sweep(struct jsl_logs *l);

/**
 * Find or add a log; NULL without memory. While it is open, it outlasts the sweeps that
 * do not know its function yet. After the function's deletion it discards all lines.
 */
struct jsl_function_log *jsl_logs_open(struct jsl_logs *l,
				       const struct jsl_logs_key *key);
/** NULL is fine. */
void jsl_logs_close(struct jsl_function_log *log);

/** Copy @entry to @log, and give it a number. */
void jsl_logs_append(struct jsl_function_log *log, struct jsl_logs_entry entry);

/** Serve an encoded LogsQuery. reply() gets @id once, perhaps before this returns. */
void jsl_logs_query(struct jsl_logs *l, uint64_t id, struct jsl_bytes query);
/** The query @id needs no reply. An unknown id is fine. */
void jsl_logs_cancel(struct jsl_logs *l, uint64_t id);

struct jsl_logs_stats jsl_logs_stats(const struct jsl_logs *l);

#endif
