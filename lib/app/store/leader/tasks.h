/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_TASKS_H
#define JSL_STORE_LEADER_TASKS_H

/*
 * A task is the scheduling state of an unfinished job or a call. It is ready while it has
 * a run that may start.
 *
 * S7. A task is inherited if an earlier session may have started it. It becomes ready
 * only after all workers have reported their runs, so that no run starts twice.
 *
 * S8. The store chooses a run only when a slot is free. The ready tasks of an owner start
 * by priority, and then in the order of their submission.
 *
 * S10. The first case of a job runs alone until it has compiled. In a student's job with
 * `stop`, each case runs alone (S32).
 *
 * S31. After a RETRY the task waits again, and its pause is like a delay.
 *
 * S40. A trial may hold its slot for start_ms, which no limit of its API key bounds. So
 * the trials of a key run one at a time.
 */

#include "app/store/leader/accounts.h"
#include "base/rule.h"

struct jsl_store_task {
	struct jsl_map_node by_id;
	struct jsl_list list;
	Store__Job *job;	      /* borrowed from `stored`; a call owns it */
	struct jsl_state_job *stored; /* NULL: the task is a call */
	struct jsl_store_account *account;
	struct jsl_list runs;	 /* those that the work queue has */
	struct jsl_list waiters; /* RPCs that wait for news of the task */
	uint32_t next_index;	 /* the next run to start */
	uint32_t end_index; /* runs from here on will not start; 0: the task is ending */
	uint64_t timer_at;  /* its key in `timers`; 0: it has no timer */
	uint64_t cancel_at; /* a cancel waits for output until then (S2), or 0 */
	uint64_t needs;	    /* the features of the workers that may run it (W10) */
	uint64_t extra_ms;  /* for the files and the checker of its latest run (Q13) */
	bool inherited;
	bool ready;    /* it is in `ready` of its account */
	bool waiting;  /* for its first run or a retry; it counts against that quota */
	bool compiled; /* the first case has compiled or ended */
	/* only for a job */
	uint64_t delayed_until;	 /* a time of day while it is in `delayed`; else 0 */
	uint64_t gateway;	 /* that has submitted it in this session, or 0 */
	Store__Request *request; /* unpacked at the first start */
	size_t retried;		 /* the failures of its job after which it has waited */
	uint64_t output_bytes; /* that its results keep, also those in the outbox (S3) */
	/* only for a call */
	struct jsl_blob *payload, *result;
	struct jsl_list in_trials; /* of its account, or in no list */
	struct jsl_holds pins;	   /* S26 */
};

struct jsl_store_tasks {
	struct jsl_map by_id;
	struct jsl_list all;
	struct jsl_order timers; /* for delays, queue_wait_ms and cancels */
	uint64_t call_bytes;	 /* the payloads of all calls */
};

static inline struct jsl_store_task *jsl_store__task_of(const struct jsl_list *it)
{
	return jsl_container_of(it, struct jsl_store_task, list);
}

static inline bool jsl_store__is_call(const struct jsl_store_task *t)
{
	return t->stored == NULL;
}

/**
 * The id that the run of the case @index of @t has now. No state keeps the mark of a
 * call, so its run does. A repetition without the mark then finds no run with secrets
 * (S25).
 */
static inline struct jsl_queue_id jsl_store__run_id(const struct jsl_store_task *t,
						    uint32_t index)
{
	if (jsl_store__is_call(t) && t->job->answer_only && JSL_RULE(S25_CALL))
		return jsl_store_marked_id(t->job->id.data);
	return jsl_store_run_id(t->job->id.data, index, (uint32_t)t->job->n_failures);
}

/** The task with @id, which may also be the id of one of its runs; or NULL. */
struct jsl_store_task *jsl_store__task(const struct jsl_store *s, const uint8_t *id);
/** The run with @id, or NULL. */
struct jsl_store_run *jsl_store__run(const struct jsl_store *s, struct jsl_queue_id id);

/**
 * Makes the task of @stored, or of the call @job (taken) if @stored is NULL. Returns NULL
 * without memory.
 */
struct jsl_store_task *jsl_store__task_new(struct jsl_store *s,
					   struct jsl_state_job *stored, Store__Job *job,
					   bool inherited);
/** Wakes the waiters of @t and frees it. It must have no runs. */
void jsl_store__task_free(struct jsl_store *s, struct jsl_store_task *t);

/** Decides whether @t is ready, and sets its timer. Call this after each change of @t. */
void jsl_store__task_update(struct jsl_store *s, struct jsl_store_task *t);
void jsl_store__task_stop_waiting(struct jsl_store_task *t);
/** Lets @t wait for a further run. Its earlier run must have left the queue. */
void jsl_store__task_wait_again(struct jsl_store_task *t);

/** The number of ready tasks of the same owner that start before @t. */
uint64_t jsl_store__task_ahead(const struct jsl_store_task *t);

#endif
