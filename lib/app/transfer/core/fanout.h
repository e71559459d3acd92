/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_CORE_FANOUT_H
#define JSL_TRANSFER_CORE_FANOUT_H

/*
 * F6. Decides when an upload may send its next part, and which voter it leaves to repair.
 *
 * Each part goes to all remaining voters, and each of them has a window of unconfirmed
 * parts. A voter *delays* the upload while a majority is ready for the next step and it
 * is not. It is dropped when one delay lasts for JSL_FANOUT_PATIENCE_US, or when all its
 * delays exceed that time plus half of the upload's. A majority always remains then.
 *
 * After each change, call jsl_fanout_step().
 */

#include <stdbool.h>

#include <jsl/election.h>

#define JSL_FANOUT_WINDOW_MAX  8 /* parts */
#define JSL_FANOUT_PATIENCE_US UINT64_C(2000000)

enum jsl_fanout_state { JSL_FANOUT_RECEIVING, JSL_FANOUT_SEALED, JSL_FANOUT_DROPPED };

struct jsl_fanout_voter {
	enum jsl_fanout_state state; /* the caller reports the end of a voter here */
	uint32_t unconfirmed;	     /* parts; the caller counts them */
	bool delays;
	uint64_t delays_since_us;
	uint64_t delayed_us; /* in earlier delays */
};

struct jsl_fanout {
	size_t n;
	struct jsl_fanout_voter voters[JSL_ELECTION_VOTERS_MAX];
	uint32_t window; /* parts; the caller may change it */
	bool sent_all;	 /* the caller sets it with the last part */
	uint64_t begun_us;
};

enum jsl_fanout_verdict {
	JSL_FANOUT_WAIT,
	JSL_FANOUT_SEND,  /* all remaining voters have room for a part */
	JSL_FANOUT_DONE,  /* all of them have sealed the file */
	JSL_FANOUT_FAILED /* no majority remains */
};

/** Begin an upload to @n voters, with a window of one part. */
void jsl_fanout_init(struct jsl_fanout *f, size_t n, uint64_t now_us);

/** Drop the voters that have delayed the upload for too long, and say how it goes on. */
enum jsl_fanout_verdict jsl_fanout_step(struct jsl_fanout *f, uint64_t now_us);

/** When to step again; UINT64_MAX: only after a change. */
uint64_t jsl_fanout_deadline(const struct jsl_fanout *f);

/** The window of each of @n_uploads, so that together they stay within the bounds of D4.
 */
uint32_t jsl_fanout_window(size_t n_uploads);

#endif
