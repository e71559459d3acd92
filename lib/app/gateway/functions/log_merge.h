/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_LOG_MERGE_H
#define JSL_GATEWAY_FUNCTIONS_LOG_MERGE_H

/*
 * Merges the lines of a function from all workers by their times, without I/O. The clocks
 * of workers differ and can jump. So a cursor has the number of the last line for each
 * worker, and a reader gets each line once, in the order of its worker.
 */

#include <stdbool.h>

#include "app/logs/line.h"

#define JSL_LOG_WORKERS_MAX \
	256 /* with lines, so that a cursor fits into a request's head */
#define JSL_LOG_CURSOR_MAX (JSL_LOG_WORKERS_MAX * 34 + 1) /* bytes of its text */
#define JSL_LOG_LINES_MAX  1000

/** A worker that it lacks is at its first line. */
struct jsl_log_cursor {
	size_t n;
	struct jsl_log_position {
		uint64_t worker, after;
	} of[JSL_LOG_WORKERS_MAX];
};

/** Read a text like "1.2a-3.17", or "". Returns false if it is no cursor. */
bool jsl_log_cursor_parse(const char *text, struct jsl_log_cursor *ret_cursor);
void jsl_log_cursor_format(const struct jsl_log_cursor *c,
			   char ret_text[JSL_LOG_CURSOR_MAX]);

/** The number of the last line that the reader has of @worker; 0: none. */
uint64_t jsl_log_cursor_after(const struct jsl_log_cursor *c, uint64_t worker);

struct jsl_log_merge {
	struct jsl_log_cursor cursor; /* the reader's; jsl_log_merge_take() advances it */
	uint64_t version;	      /* of the wanted lines; 0: all */
	uint64_t from_us;	      /* the earliest time of the wanted lines */
	bool more;	/* jsl_log_merge_take() has left lines after the cursor */
	size_t n_known; /* replies of workers that the reader's cursor had */
	size_t n_sources;
	struct jsl_log_source {
		struct jsl_log_position *position;
		const Functions__Logs *logs;
		size_t begin, end; /* of the lines that are left */
	} sources[JSL_LOG_WORKERS_MAX];
};

struct jsl_log_line {
	uint64_t worker;
	const Functions__Line *line;
};

/** Add the reply (borrowed) of @worker. Returns false if too many workers have lines. */
bool jsl_log_merge_add(struct jsl_log_merge *m, uint64_t worker,
		       const Functions__Logs *logs);

/**
 * Write up to @limit lines to @ret_lines, the oldest first, and return their number. With
 * @newest, these are the last lines, and the cursor passes all others. Call this once.
 */
size_t jsl_log_merge_take(struct jsl_log_merge *m, size_t limit, bool newest,
			  struct jsl_log_line *ret_lines);

#endif
