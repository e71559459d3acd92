/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_MULTIPART_H
#define JSL_GATEWAY_PARSE_MULTIPART_H

/*
 * A parser of multipart/form-data bodies (RFC 7578; RFC 2046, section 5.1). It is
 * stricter than these: it refuses a preamble, an epilogue, white space after a boundary,
 * folded lines, escapes in quotes, and anything that resembles a boundary. Two parsers
 * can therefore not find different parts in one body. It copies and allocates nothing.
 */

#include <jsl/job.h>

#define JSL_MULTIPART_BOUNDARY_MAX 70	/* characters, RFC 2046 */
#define JSL_MULTIPART_HEAD_MAX	   4096 /* bytes of a part's header lines */

struct jsl_multipart {
	const char *at, *end;
	char mark[4 + JSL_MULTIPART_BOUNDARY_MAX]; /* CR LF - - boundary */
	size_t mark_len;
	bool over;
};

/** A part, borrowed from the body. */
struct jsl_part {
	struct jsl_bytes name;
	struct jsl_bytes filename; /* data is NULL if there is none */
	struct jsl_bytes extended; /* the value of filename*, RFC 8187; likewise */
	struct jsl_bytes type;	   /* the Content-Type; data is NULL if there is none */
	struct jsl_bytes content;
};

/** Whether @type is multipart/form-data, in any case and with any parameters. */
bool jsl_multipart_is(const char *type);

/**
 * Begin to parse @body (borrowed) with the Content-Type @type.
 *
 * Returns NULL, or the text of an error (static).
 */
const char *jsl_multipart_init(struct jsl_multipart *m, const char *type,
			       struct jsl_bytes body);

/**
 * Read the next part into *@ret_part.
 *
 * Returns 1; 0 at the end; -1 with the text of an error (static) in *@ret_refusal.
 */
int jsl_multipart_next(struct jsl_multipart *m, struct jsl_part *ret_part,
		       const char **ret_refusal);

#endif
