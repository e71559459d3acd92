/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_TAIL_H
#define JSL_LOGS_TAIL_H

/*
 * The newest lines of a log, in memory and without I/O. The older ones among them are
 * cached: the files have them too. The others are the backlog, which waits for the disk.
 * A tail loses only its oldest lines. Those that it loses from the backlog form a gap,
 *for which readers and files get one line.
 *
 *	only in files | cached, or else a gap | backlog
 */

#include "app/logs/page.h"

#define JSL_LOGS_BATCH_LINES 1024

struct jsl_logs_tail {
	struct jsl_list lines;	  /* the oldest first */
	struct jsl_list *backlog; /* its first line, or &lines */
	size_t cached_bytes, backlog_bytes;
	uint64_t after;		   /* the tail has all lines above this number */
	uint64_t written_seq;	   /* of the last line in the files */
	struct jsl_logs_entry gap; /* its last line without the texts, if dropped > 0 */
	bool is_writing;	   /* a batch is under way */
};

/** Lines on their way to the disk. Another thread may read their entries. */
struct jsl_logs_batch {
	struct jsl_logs_line *lines[JSL_LOGS_BATCH_LINES];
	size_t n, n_written;
	bool is_partial; /* the backlog has further lines */
};

void jsl_logs_tail_init(struct jsl_logs_tail *t);
void jsl_logs_tail_deinit(struct jsl_logs_tail *t);

/** Copy @entry to the backlog. Without memory it is dropped, with all earlier lines. */
void jsl_logs_tail_push(struct jsl_logs_tail *t, const struct jsl_logs_entry *entry);

/** Remove the oldest lines, until neither part exceeds its number of bytes. */
void jsl_logs_tail_trim(struct jsl_logs_tail *t, size_t cached_bytes,
			size_t backlog_bytes);

/** Pass the gap and all lines to @take, and empty a tail that is never written. */
void jsl_logs_tail_drain(struct jsl_logs_tail *t,
			 void (*take)(void *arg, struct jsl_logs_entry entry), void *arg);

/** Add @offset to the number of each line, before any has been written. */
void jsl_logs_tail_renumber(struct jsl_logs_tail *t, uint64_t offset);

bool jsl_logs_tail_is_written(const struct jsl_logs_tail *t);

/** Fill @ret_batch with the gap and the start of the backlog. It is empty without memory.
 */
void jsl_logs_tail_begin_write(struct jsl_logs_tail *t, struct jsl_logs_batch *ret_batch);
/** Release @batch, of which the first n_written lines are in the files now. */
void jsl_logs_tail_end_write(struct jsl_logs_tail *t, struct jsl_logs_batch *batch);

/** Offer lines to @p, until it is done or needs the files. */
void jsl_logs_tail_read(const struct jsl_logs_tail *t, struct jsl_logs_page *p);

#endif
