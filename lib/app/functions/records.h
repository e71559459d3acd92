/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_RECORDS_H
#define JSL_FUNCTIONS_RECORDS_H

/*
 * A worker's record of each function: the tail of its log, and its counts. This has
 * no I/O and no clock. proto/functions.proto describes the queries and their replies.
 *
 * Each tail has a bound of its own. When all tails together reach their bound, the
 * longest one loses lines. So a flood pushes out only its own lines, or those of a larger
 * flood.
 */

#include <jsl/blob.h>
#include <jsl/job.h>

#include "functions.pb-c.h"

#define JSL_RECORDS_TEXT_MAX  (16u << 10) /* bytes of a line; the rest is cut */
#define JSL_RECORDS_LINES_MAX 1000	  /* of one reply */

struct jsl_records;
struct jsl_record;

struct jsl_records_opts {
	uint64_t worker;    /* its id, as cursors name it */
	uint64_t first_seq; /* above all numbers of the worker's former lives */
	size_t tail_bytes;  /* of one function; at least twice JSL_RECORDS_TEXT_MAX */
	size_t total_bytes; /* of all functions; at least tail_bytes */
	size_t closed;	    /* the most records that stay after their last close */
};

struct jsl_record_line {
	uint64_t time_us; /* since 1970 */
	uint64_t version, instance;
	Functions__Stream stream;
	const char *request_id; /* may be NULL */
	struct jsl_bytes text;
};

/** Returns NULL without memory. */
struct jsl_records *jsl_records_new(const struct jsl_records_opts *opts);
/** Frees the open records too. NULL is fine. */
void jsl_records_free(struct jsl_records *all);

/** Finds or adds a record. It stays until it is closed as often. NULL without memory. */
struct jsl_record *jsl_record_open(struct jsl_records *all, const char *name,
				   uint64_t owner);
/** NULL is fine. */
void jsl_record_close(struct jsl_records *all, struct jsl_record *r);

/** Copies @line to the tail. Without memory the line counts as dropped. */
void jsl_record_log(struct jsl_records *all, struct jsl_record *r,
		    const struct jsl_record_line *line);

/** The caller keeps the numbers up to date. Borrowed while @r is open. */
Functions__Count *jsl_record_count(struct jsl_record *r);
/** Set the counts of all instances, calls and memory to 0, to add them up again. */
void jsl_records_clear_gauges(struct jsl_records *all);

/** The bytes of all tails. */
size_t jsl_records_bytes(const struct jsl_records *all);

/** Both return the reply (given), or NULL for a malformed @query or without memory. */
struct jsl_blob *jsl_records_logs(const struct jsl_records *all, struct jsl_bytes query);
struct jsl_blob *jsl_records_counts(const struct jsl_records *all,
				    struct jsl_bytes query);

#endif
