/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STORE_INT_H
#define JSL_STORE_STORE_INT_H

/*
 * Internals of the store. Each voter has the state. The leader also has a session, which
 * it builds from the state, and forgets when the session closes.
 *
 *	store.c          events and entries; opens and closes sessions
 *	questions.c      who may ask what; tries a question again when there is news
 *	serve_jobs.c     questions about jobs
 *	serve_catalog.c  questions about functions, keys and the cluster
 *	serve_backup.c   the whole state, in pieces
 *	reads.c          output of runs that have not ended, and cancelling them
 *	views.c          jobs as clients see them
 *	runs.c           runs in the work queue, and their results
 *	tasks.c          unfinished jobs and calls: which of them may start
 *	room.c           deletes jobs by age and for room
 *	outbox.c         commands on their way into the journal
 *	slack.c          longer timeouts on slow machines
 *	accounts.c       shares and quotas
 *	replies.c        messages to nodes
 *
 * Calls go down this list. Without memory the store fails as a whole (jsl_store_error()),
 * because nothing that it has accepted is lost by a restart.
 */

#include <errno.h>
#include <stdlib.h>

#include "base/list.h"
#include "app/store/plan.h"
#include "app/store/state.h"
#include "app/store/store.h"

/* Bytes of commands that may wait for the disks. Above it nothing is accepted or started.
 */
#define JSL_STORE_BACKLOG_MAX (32u << 20)

/* A client's use of slots and quotas in this session. */
struct jsl_store_account {
	uint64_t client;
	uint32_t share, max_running;
	struct jsl_order ready; /* tasks with a run to start, the next one first */
	struct jsl_list busy_node;
	uint64_t n_waiting, n_running, n_tasks;
	uint64_t used, charged_us;	 /* virtual time (S9), and when it was that */
	uint64_t minute_at, this_minute; /* S14 */
};

/* An unfinished job, or a call. */
struct jsl_store_task {
	struct jsl_map_node by_id;
	struct jsl_list list;
	Store__Job *record;	   /* that of `job`; owned for a call */
	struct jsl_state_job *job; /* NULL: a call, which belongs to its waiter */
	struct jsl_store_account *account;
	Store__Request *request;	   /* unpacked at the first start */
	struct jsl_blob *payload, *result; /* of a call */
	struct jsl_list runs, waiters;
	uint32_t next, end; /* the runs from next to before end are yet to start */
	uint64_t output_bytes;
	uint64_t due_at;    /* its key in `due`; 0: it is not there */
	uint64_t cancel_at; /* it waits for its output until then (S2); 0: no */
	bool ready;	    /* it is in the order of its account */
	bool begun, compiled;
	bool old; /* an earlier session may have started it (S7) */
};

/* A run that the work queue has. */
struct jsl_store_run {
	struct jsl_map_node by_id;
	struct jsl_list list;	     /* of its task, or of the strays */
	struct jsl_store_task *task; /* NULL: a stray, whose call may be repeated soon */
	uint32_t index;
	/* The last STARTED, or only the id. A stray may have a RESULT, with its payload.
	 */
	struct jsl_queue_message last;
	uint64_t since_at; /* of a stray */
	bool ended;	   /* END is on its way */
};

/* A question without an answer. */
struct jsl_store_waiter {
	struct jsl_map_node by_number; /* with the id of its node */
	struct jsl_list list;	       /* of its node */
	struct jsl_list place;	       /* where it waits, or in `woken` */
	Store__RpcRequest *question;
	struct jsl_store_node *from;
	struct jsl_state_client *client; /* while it is tried */
	struct jsl_store_task *call;
	struct jsl_state_snapshot *backup; /* owned */
	uint64_t serial;		   /* the number of its Reads */
	uint64_t until_at; /* its new key waits for gateways until then (S14); 0: no */
	bool answered;
};

struct jsl_store_node {
	struct jsl_queue_node node;
	bool worker;
	Store__Unfit *unfit; /* NULL: it has said nothing */
	struct jsl_list waiters;
	uint64_t known_key;   /* a gateway has the keys up to this number */
	uint64_t untaken;     /* bytes of answers on their way */
	struct jsl_list held; /* waiters that are tried when there are fewer */
};

struct jsl_store_session {
	uint64_t number; /* 0: closed */
	bool recovered;
	bool offered;	  /* the queue holds a slot */
	uint32_t claimed; /* the share that the queue knows */
	struct jsl_order nodes, accounts;
	struct jsl_list busy; /* accounts with ready tasks, or with runs */
	uint64_t served;      /* the virtual time of the last start */
	struct jsl_map tasks_by_id, runs, waiters;
	struct jsl_list tasks, strays;
	struct jsl_order due;
	struct jsl_list followers; /* waiters for the next job that ends */
	struct jsl_list undecided; /* calls over a quota that a worker may yet report */
	struct jsl_list new_keys;  /* waiters whose key some gateway lacks */
	struct jsl_list woken;	   /* waiters to be tried again, or freed */
	uint64_t serial, call_bytes, swept_at;
	uint32_t n_backups;
	uint64_t opened_at;
	uint64_t settled_at; /* a gateway may trust an earlier link until then; 0: no */
	uint64_t commit_ms;  /* the time that the last command took */
	uint64_t slack_ms, slack_at; /* S19, and when it is computed again */
};

/* A command that is not applied yet. */
struct jsl_store_pending {
	struct jsl_list list;
	struct jsl_blob *data;
	uint64_t ticket, session;
	struct jsl_key waiter;		   /* to be answered; zero: none */
	uint64_t room;			   /* bytes by which the state may grow */
	bool catalog;			   /* of keys and functions */
	struct jsl_store_account *account; /* SUBMIT: it counts as a task there */
	struct jsl_key job;		   /* SUBMIT: its id */
};

/* It lasts as long as the epoch, because a command may outlive its session. */
struct jsl_store_outbox {
	uint64_t epoch, ticket;
	uint64_t zero_ms; /* now_us / 1000 at store time 0; it may wrap (S5) */
	struct jsl_list sent, unsent;
	uint64_t sent_bytes, bytes, room, catalog_room;
	uint64_t appended_at;
	bool has_format; /* it has appended FORMAT */
	bool node_came;	 /* since the last command */
};

struct jsl_store {
	struct jsl_store_opts opts;
	struct jsl_store_time time;
	int error;
	uint64_t applied_us; /* the last command is at least as old; 0: unknown (S5) */
	struct jsl_state state;
	struct jsl_state_snapshot snapshot;
	struct jsl_store_outbox outbox;
	struct jsl_store_session session;
	struct jsl_store_stats stats;
	char unfit[256];
};

/** Store time, in a session. */
static inline uint64_t jsl_store__now(const struct jsl_store *s)
{
	return s->time.now_us / 1000 - s->outbox.zero_ms;
}

/** S19: a timeout of @ms, which has to cover about two round trips. */
static inline uint64_t jsl_store__timeout(const struct jsl_store *s, uint64_t ms)
{
	return ms + 2 * s->session.slack_ms;
}

/** Returns true if @r is no error. Otherwise the store has failed. */
static inline bool jsl_store__ok(struct jsl_store *s, int r)
{
	if (r < 0 && s->error == 0)
		s->error = r;
	return r >= 0;
}

/** Returns @memory. If it is NULL, the store has failed. */
static inline void *jsl_store__need(struct jsl_store *s, void *memory)
{
	(void)jsl_store__ok(s, memory != NULL ? 0 : -ENOMEM);
	return memory;
}

/* ---- replies.c ---- */

void jsl_store__tell(struct jsl_store *s, uint64_t to, const Store__Message *m);
void jsl_store__tell_gateways(struct jsl_store *s, const Store__Message *m);
void jsl_store__tell_leader(struct jsl_store *s, const Store__Message *m);
/** Sends a part of the answer; @w goes on. */
void jsl_store__send(struct jsl_store *s, struct jsl_store_waiter *w, Store__RpcReply *a);
/** A waiter without a call is freed at the end of the step. */
void jsl_store__answer(struct jsl_store *s, struct jsl_store_waiter *w,
		       Store__RpcReply *a);
__attribute__((format(printf, 4, 5))) void jsl_store__refuse(struct jsl_store *s,
							     struct jsl_store_waiter *w,
							     Store__Code code,
							     const char *fmt, ...);
void jsl_store__park(struct jsl_store_waiter *w, struct jsl_list *place);
void jsl_store__wake(struct jsl_store *s, struct jsl_list *place);

/* ---- accounts.c ---- */

/** Finds or makes the account of @key, and takes the key's present numbers. */
struct jsl_store_account *jsl_store__account(struct jsl_store *s,
					     const Store__ApiKey *key);
/** Call this after a change of its ready tasks, and to change the number of its runs. */
void jsl_store__account_update(struct jsl_store *s, struct jsl_store_account *a,
			       int runs);
/** One task less. This may free the account of a deleted key. */
void jsl_store__account_release(struct jsl_store *s, struct jsl_store_account *a);
/** The account that gets the next slot, or NULL. *@ret_shares: of all busy ones. */
struct jsl_store_account *jsl_store__next_account(struct jsl_store *s,
						  uint32_t *ret_shares);
/** True if the client of @w may have one more job. Otherwise answers or parks @w. */
bool jsl_store__check_quota(struct jsl_store *s, struct jsl_store_waiter *w,
			    struct jsl_store_account *a);

/* ---- slack.c ---- */

/** Follows the lease and the time of commits, and tells the gateways. */
void jsl_store__slack_advance(struct jsl_store *s);

/* ---- outbox.c ---- */

/** Stamps @c and appends it. @about has waiter, room, catalog, account and job. */
void jsl_store__append(struct jsl_store *s, Store__Command *c,
		       struct jsl_store_pending about);
/** True if a SUBMIT of @job is not applied yet. */
bool jsl_store__is_submitting(const struct jsl_store *s, struct jsl_key job);
/** @c is applied. Returns what this session has noted about it, or zeros. */
struct jsl_store_pending jsl_store__settle(struct jsl_store *s, const Store__Command *c);
/** Commands of earlier epochs will not count any more. */
void jsl_store__outbox_reset(struct jsl_store *s);
void jsl_store__outbox_advance(struct jsl_store *s);
uint64_t jsl_store__outbox_due(const struct jsl_store *s);

/* ---- room.c ---- */

/** Makes room for @cost more bytes. If there is none, answers @w and returns false. */
bool jsl_store__admit(struct jsl_store *s, struct jsl_store_waiter *w, uint64_t cost,
		      bool catalog);
/** Tries to make room for @wanted bytes of a result. Returns how many there are. */
uint64_t jsl_store__room_for(struct jsl_store *s, uint64_t wanted);
void jsl_store__sweep(struct jsl_store *s);
uint64_t jsl_store__sweep_due(const struct jsl_store *s);

/* ---- tasks.c ---- */

/** The task of a job, or of one of its runs; or NULL. */
struct jsl_store_task *jsl_store__task(const struct jsl_store *s, const uint8_t *id);
/** For @job, or for the call @record (taken) if @job is NULL. Returns NULL on failure. */
struct jsl_store_task *jsl_store__task_new(struct jsl_store *s, struct jsl_state_job *job,
					   Store__Job *record, bool old);
/** It must have no runs. */
void jsl_store__task_free(struct jsl_store *s, struct jsl_store_task *t);
/** Call this after each change of @t: it puts @t into the orders where it belongs. */
void jsl_store__task_update(struct jsl_store *s, struct jsl_store_task *t);
void jsl_store__task_begin(struct jsl_store_task *t);
/** The number of tasks of the same client that start before @t. */
uint64_t jsl_store__task_ahead(const struct jsl_store_task *t);
struct jsl_queue_id jsl_store__run_id(const struct jsl_store_task *t, uint32_t index);
struct jsl_store_run *jsl_store__run(const struct jsl_store *s, struct jsl_queue_id id);

/* ---- runs.c ---- */

/** True if the state has the execution that the queue has last reported of @run. */
bool jsl_store__run_is_recorded(const struct jsl_store_run *run);
/** Takes up the runs of a new task that have started in an earlier session. */
void jsl_store__resume(struct jsl_store *s, struct jsl_store_task *t);
void jsl_store__from_queue(struct jsl_store *s, const struct jsl_queue_message *m);
/** Ends @run with @result; ends all runs of @t with @status. */
void jsl_store__end_run(struct jsl_store *s, struct jsl_store_run *run,
			struct jsl_result result);
void jsl_store__end_task(struct jsl_store *s, struct jsl_store_task *t, uint32_t status);
/** The state has changed the job of @t. This frees @t if the job has ended. */
void jsl_store__job_changed(struct jsl_store *s, struct jsl_store_task *t);
/** Frees @t. With @stop its runs are cancelled; otherwise they go on as strays. */
void jsl_store__drop_task(struct jsl_store *s, struct jsl_store_task *t, bool stop);
/** Expires tasks and strays, and fills free slots. */
void jsl_store__runs_advance(struct jsl_store *s);
uint64_t jsl_store__runs_due(const struct jsl_store *s);
void jsl_store__runs_deinit(struct jsl_store *s);

/* ---- views.c ---- */

/** Answers with all of @job, or with the call of @w. */
void jsl_store__answer_job(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_job *job);
void jsl_store__answer_call(struct jsl_store *s, struct jsl_store_waiter *w);
/** Answers with the news after the cursor of @w. @output may be NULL. */
void jsl_store__answer_news(struct jsl_store *s, struct jsl_store_waiter *w,
			    const struct jsl_state_job *job, Store__Output *output);
void jsl_store__serve_list(struct jsl_store *s, struct jsl_store_waiter *w);

/* ---- reads.c ---- */

void jsl_store__watch(struct jsl_store *s, struct jsl_store_waiter *w,
		      struct jsl_store_task *t);
void jsl_store__cancel(struct jsl_store *s, struct jsl_store_task *t);
/** The run @id has started, has news, or the link to its worker has changed. */
void jsl_store__look_again(struct jsl_store *s, struct jsl_queue_id id);
void jsl_store__take_output(struct jsl_store *s, struct jsl_queue_node from,
			    Store__Output *o);
/** At a worker. */
void jsl_store__serve_read(struct jsl_store *s, const Store__Read *read);

/* ---- serve_backup.c ---- */

void jsl_store__serve_backup(struct jsl_store *s, struct jsl_store_waiter *w);
/** Releases the backup of @w, if it has one. */
void jsl_store__drop_backup(struct jsl_store *s, struct jsl_store_waiter *w);

/* ---- serve_jobs.c, serve_catalog.c: each answers @w, parks it, or appends for it ----
 */

void jsl_store__serve_new(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_job(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_catalog(struct jsl_store *s, struct jsl_store_waiter *w);
/** Answers with the effect of the command of @w. */
void jsl_store__answer_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_state_effect *e);
/** Some gateway may lack a link now, and not know it: new keys wait for a while. */
void jsl_store__unsettle(struct jsl_store *s);
/** When the first waiter in `new_keys` stops waiting; UINT64_MAX: there is none. */
uint64_t jsl_store__new_keys_due(const struct jsl_store *s);
/** Completes @own by its function. If that fails, answers @w and returns false. */
bool jsl_store__plan(struct jsl_store *s, struct jsl_store_waiter *w,
		     const Store__Request *own, struct jsl_plan *ret_plan,
		     const struct jsl_state_version **ret_function);

/* ---- questions.c ---- */

/** Takes @question. */
void jsl_store__take_question(struct jsl_store *s, struct jsl_store_node *from,
			      Store__RpcRequest *question);
struct jsl_store_waiter *jsl_store__waiter(const struct jsl_store *s, struct jsl_key key);
void jsl_store__drop_waiters(struct jsl_store *s, struct jsl_store_node *of);
void jsl_store__try_woken(struct jsl_store *s);

#endif
