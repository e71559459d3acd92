/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_ROLLOUT_H
#define JSL_STORE_MODEL_ROLLOUT_H

/*
 * Decides which workers start the candidates of one revision, and when they are ready
 * (S40). This is a core without I/O or a clock. Its caller reports an event, sends the
 * offers that are due, and then reads the outcome.
 *
 * Each worker that can host the revision gets an offer, because only the worker knows how
 * many of its instances are busy. The minimum is dealt out in the order of W2. When a
 * worker drops out, the minimum is dealt out again among the others, whose parts can only
 * grow.
 *
 * Time counts in ticks of the caller's timer, so a pause of the leader blames no worker.
 */

#include "app/store/model/codec.h"

#define JSL_ROLLOUT_TICK_MS	  1000
#define JSL_ROLLOUT_REPORT(state) STORE__CANDIDATE_REPORT__STATE__##state

enum jsl_rollout_outcome {
	JSL_ROLLOUT_WAITING, /* no instance has begun to start */
	JSL_ROLLOUT_STARTING,
	JSL_ROLLOUT_READY,   /* the change may be committed */
	JSL_ROLLOUT_FAILED,  /* a candidate has failed by its own fault */
	JSL_ROLLOUT_UNPLACED /* no worker can start a candidate */
};

struct jsl_rollout_opts {
	uint32_t instances;   /* the minimum for all workers together; at least 1 */
	bool only_if_serving; /* it needs none unless the replaced version has an instance
			       */
	uint32_t progress_ticks; /* the longest time between two steps of a worker */
	uint32_t slack_ticks;	 /* further time for each report (S19) */
};

struct jsl_rollout_worker {
	uint64_t id, score;
	Store__CandidateReport__State state; /* UNABLE also for a lost worker */
	uint32_t part, ready;		     /* instances */
	uint32_t silent_ticks, stalled_ticks;
	bool has_reported, has_code;
	bool is_due; /* it needs an offer */
};

struct jsl_rollout {
	struct jsl_rollout_opts opts;
	struct jsl_rollout_worker *workers; /* in the order of W2 */
	size_t n_workers;
	size_t next_offer; /* no earlier worker needs an offer */
	bool is_needed;
};

struct jsl_rollout_offer {
	uint64_t worker;
	uint32_t instances;
	bool with_code;
};

/** Adds a worker with its @score by W2 to @r, which is all zero at first. Returns 0 or
 * -ENOMEM. */
int jsl_rollout_add_worker(struct jsl_rollout *r, uint64_t id, uint64_t score);
/** Removes all other workers. Call this before jsl_rollout_begin(). */
void jsl_rollout_keep_worker(struct jsl_rollout *r, uint64_t id);
void jsl_rollout_begin(struct jsl_rollout *r, const struct jsl_rollout_opts *opts);
void jsl_rollout_deinit(struct jsl_rollout *r);

/* ---- events. Those of a worker that takes no part are ignored ---- */

void jsl_rollout_report(struct jsl_rollout *r, uint64_t worker,
			const Store__CandidateReport *report);
/** The link to @worker has come @up, or has broken. */
void jsl_rollout_link(struct jsl_rollout *r, uint64_t worker, bool up);
void jsl_rollout_tick(struct jsl_rollout *r);

/* ---- results ---- */

/** Takes the next offer to send. Returns false if there is none. */
bool jsl_rollout_next_offer(struct jsl_rollout *r, struct jsl_rollout_offer *ret_offer);
/** READY is not final, because a ready candidate may fail or be lost. */
enum jsl_rollout_outcome jsl_rollout_outcome(const struct jsl_rollout *r);
uint32_t jsl_rollout_count_ready(const struct jsl_rollout *r);
/** True if @worker takes part, and has neither dropped out nor failed. */
bool jsl_rollout_has_worker(const struct jsl_rollout *r, uint64_t worker);

#endif
