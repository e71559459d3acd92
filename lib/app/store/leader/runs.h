/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_RUNS_H
#define JSL_STORE_LEADER_RUNS_H

/*
 * The store as a submitter of the work queue.
 *
 * S3. The leader cuts a result before it appends the END, so that the command fits into
 * one entry. All cases of a job share its limit of output.
 *
 * S6. The store claims each run that the queue has adopted from a worker, and cancels it
 * if it has ended. A run without a task is an orphan. It may belong to a call that its
 * gateway has yet to repeat, so the store keeps it for 10 s.
 *
 * S7. A run stays in the queue until its END is applied. So its worker keeps the result
 * for the next leader until the voters have it. A new leader submits each run with a
 * STARTED at once, with its attempt and deaths (Q2, Q6).
 *
 * S25. The result of a private function for another client loses its trace and its log
 * before anything else sees it. So no reply, list, report or backup can have them.
 *
 * S10. The leader compares the output of a case with `expected`. After a compile error, a
 * quarantine, or a failure with `stop`, the same END skips all later cases.
 *
 * S31. A failed run gets a RETRY in place of its END while the job has retries left. The
 * task can still be cancelled while that command is in the outbox.
 */

#include "app/store/leader/outputs.h"
#include "app/store/leader/tasks.h"

/* A run that the work queue has. */
struct jsl_store_run {
	struct jsl_map_node by_id;
	struct jsl_list list;	     /* in the runs of its task, or in the orphans */
	struct jsl_store_task *task; /* NULL: an orphan */
	uint32_t index;		     /* of its case */
	/* The queue's last STARTED or RESULT. Before the first, `kind` is 0. The run of a
	 * call and an orphan keep the payload of their RESULT. */
	struct jsl_queue_message last;
	struct jsl_store_outputs *outputs; /* its waiting result (S34), or NULL */
	uint64_t orphaned_at;
	bool ended; /* it has its result, and no longer counts as running */
};

struct jsl_store_runs {
	struct jsl_map by_id;
	struct jsl_list orphans; /* the oldest first */
	uint32_t claimed_shares; /* as the queue was last told (Q14) */
	bool slot_offered;	 /* the queue holds a free slot for the store */
};

static inline struct jsl_store_run *jsl_store__run_of(const struct jsl_list *it)
{
	return jsl_container_of(it, struct jsl_store_run, list);
}

/** True if the job of @run has the execution that the queue has last reported. */
bool jsl_store__start_is_applied(const struct jsl_store_run *run);

/**
 * Schedules the new task @t. It takes over those of its runs that have started before.
 */
void jsl_store__schedule(struct jsl_store *s, struct jsl_store_task *t);

void jsl_store__from_queue(struct jsl_store *s, const struct jsl_queue_message *m);

/** These append an END for a job, the first one perhaps a RETRY. A call ends at once. */
void jsl_store__end_run(struct jsl_store *s, struct jsl_store_run *run,
			struct jsl_result result);
void jsl_store__end_task(struct jsl_store *s, struct jsl_store_task *t, uint32_t status);

/** Call this when a command has changed the job of @t. Frees @t if the job has ended. */
void jsl_store__job_changed(struct jsl_store *s, struct jsl_store_task *t);

/** Frees @t. With @cancel its runs leave the queue; otherwise they become orphans. */
void jsl_store__drop_task(struct jsl_store *s, struct jsl_store_task *t, bool cancel);

/** Ends the runs whose files are decided, fills free slots, and acts on the timers of
 * tasks and orphans. */
void jsl_store__runs_advance(struct jsl_store *s);
uint64_t jsl_store__runs_due(const struct jsl_store *s);

/** Frees all tasks and runs. The queue keeps the runs for the next session. */
void jsl_store__runs_deinit(struct jsl_store *s);

#endif
