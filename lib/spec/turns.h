/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SPEC_TURNS_H
#define JSL_SPEC_TURNS_H

/*
 * Reads stdout and stderr in the order of their arrival; see jsl_result.turns. Any turns
 * fit any outputs: a reader gets each byte once. So an output may be cut, and turns may
 * be lost, without a change of the other.
 */

#include <jsl/job.h>

enum jsl_stdio { JSL_STDOUT, JSL_STDERR, JSL_STREAMS };

/** A reader. Set the first four fields; all pointers are borrowed. */
struct jsl_turns {
	struct jsl_bytes outputs[JSL_STREAMS];
	const uint32_t *turns;
	size_t n_turns;
	uint64_t read[JSL_STREAMS]; /* bytes that are read already, or to be skipped */
	size_t next;		    /* the index of a turn */
	uint64_t end[JSL_STREAMS];  /* of the turns before that one */
};

/** A reader at the start of the outputs of @r. */
struct jsl_turns jsl_turns_of(const struct jsl_result *r);

/**
 * Read the next turn, which is never empty. A turn that ends inside a character gets the
 * rest of it. Returns false at the end.
 */
bool jsl_turns_next(struct jsl_turns *t, enum jsl_stdio *ret_stream,
		    struct jsl_bytes *ret_bytes);

/** Both outputs of @r as one (given), or NULL without memory. */
struct jsl_blob *jsl_turns_join(const struct jsl_result *r);

#endif
