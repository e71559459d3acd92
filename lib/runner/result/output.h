/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_RESULT_OUTPUT_H
#define JSL_RUNNER_RESULT_OUTPUT_H

/*
 * The account of a program's output: how many of its bytes are kept, and in which order
 * they came. The bytes themselves are kept by the job.
 *
 * A turn is listed when the other stream goes on, so the list only grows.
 */

#include "spec/turns.h"

#define JSL_RUNNER__CUT_MAX  (6u << 20) /* bytes of stderr, if it is cut */
#define JSL_RUNNER__TAIL_MAX 2048	/* enough for a usual stack trace */

/** The streams that are cut at the limit, while the program goes on. */
enum jsl_runner__cuts {
	JSL_CUTS_NONE,
	JSL_CUTS_ERRORS, /* see jsl_spec.cut_error_output */
	JSL_CUTS_BOTH	 /* see jsl_spec.expected_file and jsl_spec.checker */
};

struct jsl_runner__output {
	size_t max; /* bytes of both streams; of each if one may be cut */
	enum jsl_runner__cuts cuts;
	bool exceeded;	 /* the program has reached its limit */
	bool output_cut; /* stdout lacks its end */
	size_t kept[JSL_STREAMS];
	uint32_t *turns;
	size_t n_turns, capacity;
	uint32_t open_turn;		 /* bytes since the last listed turn */
	bool turns_ended;		 /* the list is full, or memory was short */
	char tail[JSL_RUNNER__TAIL_MAX]; /* the last bytes of stderr that were cut off */
	size_t tail_len;
};

/** Begin a run. @o is zeroed, or has the account of an earlier run. */
void jsl_runner__output_begin(struct jsl_runner__output *o, size_t max,
			      enum jsl_runner__cuts cuts);
void jsl_runner__output_deinit(struct jsl_runner__output *o);

/** The program has written @bytes to @stream. Returns how many of them are kept. */
size_t jsl_runner__output_add(struct jsl_runner__output *o, enum jsl_stdio stream,
			      struct jsl_bytes bytes);

/** The end of the stderr that was cut off, from the start of a line if it has one. */
struct jsl_bytes jsl_runner__output_tail(const struct jsl_runner__output *o);

#endif
