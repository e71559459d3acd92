/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_RECORDS_H
#define JSL_FUNCTIONS_RECORDS_H

/*
 * A worker's record of each function, which has its counts. This has no I/O and no clock.
 * proto/functions.proto describes the query and its reply.
 */

#include <jsl/blob.h>
#include <jsl/job.h>

#include "functions.pb-c.h"

struct jsl_records;
struct jsl_record;

/** Up to @closed_max records stay after their last close. NULL without memory. */
struct jsl_records *jsl_records_new(size_t closed_max);
/** Frees the open records too. NULL is fine. */
void jsl_records_free(struct jsl_records *all);

/** Finds or adds a record. It stays until it is closed as often. NULL without memory. */
struct jsl_record *jsl_record_open(struct jsl_records *all, const char *name,
				   uint64_t owner);
/** NULL is fine. */
void jsl_record_close(struct jsl_records *all, struct jsl_record *r);

/** The caller keeps the numbers up to date. Borrowed while @r is open. */
Functions__Count *jsl_record_count(struct jsl_record *r);
/** Set the counts of all instances, calls and memory to 0, to add them up again. */
void jsl_records_clear_gauges(struct jsl_records *all);

/** Returns the reply (given), or NULL for a malformed @query or without memory. */
struct jsl_blob *jsl_records_counts(const struct jsl_records *all,
				    struct jsl_bytes query);

#endif
