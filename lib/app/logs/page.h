/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_PAGE_H
#define JSL_LOGS_PAGE_H

/*
 * Collects the reply to a query, without I/O. A page has a range of line numbers that is
 * still unread. Memory and files offer their lines in the page's direction, and each one
 * narrows the range. So a search can pause while lines are written and files are rotated,
 * and still sees each line once.
 */

#include <jsl/blob.h>

#include "app/logs/line.h"

#define JSL_LOGS_PAGE_LINES 1000
#define JSL_LOGS_PAGE_BYTES (1u << 20) /* of its texts; the last line may exceed it */

struct jsl_logs_page {
	const Functions__LogsQuery *query; /* borrowed */
	bool forward; /* from a cursor; otherwise from the newest line backwards */
	uint64_t after, until; /* the unread range, which includes `until` */
	uint64_t cursor;       /* of the reader; 0: none */
	uint64_t newest_seq;   /* of the worker, when the page began */
	bool full;	       /* a line has not fitted */
	bool missed;
	size_t n, bytes;
	struct jsl_logs_line *lines[JSL_LOGS_PAGE_LINES];
};

/** The line numbers of a worker. */
struct jsl_logs_numbers {
	uint64_t worker;
	uint64_t last_seq;
	uint64_t crash_seq; /* lines up to here may have been lost without a trace */
};

void jsl_logs_page_init(struct jsl_logs_page *p, const Functions__LogsQuery *query,
			const struct jsl_logs_numbers *numbers);
void jsl_logs_page_deinit(struct jsl_logs_page *p);

bool jsl_logs_page_is_done(const struct jsl_logs_page *p);

/** The number that @p has to look at next. */
uint64_t jsl_logs_page_next_seq(const struct jsl_logs_page *p);

/** Copy @entry if it is unread and matches the query. Returns false once @p is done. */
bool jsl_logs_page_offer(struct jsl_logs_page *p, const struct jsl_logs_entry *entry);

/** All lines above @after and up to @until have been offered, or @p is full. */
void jsl_logs_page_pass(struct jsl_logs_page *p, uint64_t after, uint64_t until);

/**
 * Offer and pass the lines of a file, whose last line should have the number @until. This
 * overwrites the @len bytes of @content.
 */
void jsl_logs_page_scan(struct jsl_logs_page *p, char *content, size_t len,
			uint64_t after, uint64_t until);

/** The encoded reply (given), or NULL without memory. @p need not be done. */
struct jsl_blob *jsl_logs_page_reply(const struct jsl_logs_page *p,
				     const struct jsl_logs_numbers *numbers);

#endif
