/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_HOST_TRANSCRIPT_H
#define JSL_PEER_HOST_TRANSCRIPT_H

/*
 * The last lines that a candidate has printed, for the owner who waits for its rollout
 * (W14). The oldest lines are dropped first, because the cause of a failure comes last.
 */

#include <jsl/blob.h>
#include <jsl/instance.h>

#include "base/list.h"

#define TRANSCRIPT_BYTES_MAX (64u << 10)
#define TRANSCRIPT_LINES_MAX 2000

struct transcript {
	struct jsl_list lines;
	size_t n_lines, bytes;
	size_t n_new; /* the last lines, which transcript_take_new() has not returned */
	bool truncated;
};

void transcript_init(struct transcript *t);
/** Frees the lines, and leaves @t empty. */
void transcript_clear(struct transcript *t);

/** Copies @text, which has no newline at its end. Without memory it is dropped. */
void transcript_add(struct transcript *t, enum jsl_instance_stream stream,
		    struct jsl_bytes text);

/** The lines since the last call (given). NULL if there are none, or without memory. */
char *transcript_take_new(struct transcript *t, size_t *ret_len);

/** Encodes @why with the lines as its output (given). NULL without memory. */
struct jsl_blob *transcript_result(const struct transcript *t,
				   const struct jsl_result *why);

#endif
