/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which job runs next, and where (Q6, Q9, Q15). The order is: suspects, which run alone
 * because a worker died of them; retries; new jobs. Free workers take turns, so a slow
 * worker never holds up another.
 *
 * The leader also ends runs that last too long (Q13). A worker that says nothing of a job
 * beyond the time limit of that job has lost it. An adopted job that its linked submitter
 * does not claim is not wanted; without this rule, such a run could hang and keep its
 * slot for ever. Invariant: watched_jobs has all running jobs with a limit or without
 * payload, and none of them is due before watch_us.
 */

#include <assert.h>

#include "base/rule.h"
#include "base/util.h"
#include "queue/leader_int.h"

/* Retries that no free worker may take are skipped, up to this many in one step. */
#define SKIP_MAX 32

/* Shortest time between two looks at watched_jobs. */
#define SWEEP_US UINT64_C(1000000)

/* ---- assignments ---- */

static struct jsl_queue_peer *less_loaded(struct jsl_queue_peer *a,
					  struct jsl_queue_peer *b)
{
	return (uint64_t)b->used * a->slots < (uint64_t)a->used * b->slots ? b : a;
}

/* The workers that a job may go to, beside having the features that it needs. */
enum choice {
	ANY,
	ELSEWHERE, /* one that has not had the job */
	NOT_HELD   /* one that is not held for the service (Q14) */
};

static bool may_take(const struct jsl_queue_leader *l, const struct jsl_queue_peer *w,
		     const struct jsl_queue_entry *e, enum choice choice)
{
	if (!jsl_queue__fits(w, e->line->needs))
		return false;
	if (choice == ELSEWHERE)
		return !jsl_queue__entry_was_at(e, w->node.id);
	return choice == ANY || !jsl_queue__service_has_turn(l, w);
}

static bool has_ready(const struct jsl_queue_leader *l, const struct jsl_queue_entry *e,
		      enum choice choice)
{
	jsl_list_foreach (it, &l->ready_workers)
		if (may_take(l, jsl_container_of(it, struct jsl_queue_peer, ready_node),
			     e, choice))
			return true;
	return false;
}

/* Q6: a job that ran before goes to another worker, if there is one. */
static enum choice choice_for_retry(const struct jsl_queue_leader *l,
				    const struct jsl_queue_entry *e)
{
	return e->n_tries > 0 && has_ready(l, e, ELSEWHERE) ? ELSEWHERE : ANY;
}

static struct jsl_queue_peer *next_free(const struct jsl_queue_leader *l,
					const struct jsl_queue_entry *e,
					enum choice choice)
{
	struct jsl_queue_peer *best = NULL;

	jsl_list_foreach (it, &l->free_workers) {
		struct jsl_queue_peer *w =
			jsl_container_of(it, struct jsl_queue_peer, free_node);

		if (!may_take(l, w, e, choice))
			continue;
		if (l->opts.policy != JSL_QUEUE_LEAST_LOADED)
			return w;
		best = best == NULL ? w : less_loaded(best, w);
	}
	return best;
}

static void give(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		 struct jsl_queue_peer *w)
{
	struct jsl_queue_message *m;

	assert(w->ready && w->used < w->slots && e->payload != NULL);
	e->attempt += e->attempt < UINT32_MAX;
	e->queued_us = l->now_us - e->accepted_us;
	e->epoch = l->leader.epoch;
	jsl_queue__entry_attach(l, e, w, false);
	jsl_list_remove(
		&w->free_node); /* refresh puts it at the end if it is still free */
	jsl_queue__peer_refresh(l, w);
	m = jsl_queue__send(l, JSL_QUEUE_ASSIGN, w->worker_link, e->id);
	assert(m != NULL);
	m->attempt = e->attempt;
	m->deaths = jsl_queue__deaths_encode(e->deaths);
	m->submitter = e->submitter;
	m->key = e->key;
	m->tag = e->tag;
	m->leader = l->leader;
	m->epoch = l->leader.epoch;
	m->queued_us = e->queued_us;
	jsl_queue__set_payload(m, e->payload);
	jsl_queue__group_send_started(l, e);
	jsl_queue__entry_note(l, JSL_QUEUE_NOTE_ASSIGNED, e, w->node);
}

/* Q8: its submitter has stopped waiting by its own clock. */
static bool drop_expired(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (l->now_us < e->expire_us)
		return false;
	jsl_queue__entry_note(l, JSL_QUEUE_NOTE_EXPIRED, e, e->submitter);
	jsl_queue__entry_discard(l, e);
	return true;
}

static struct jsl_queue_entry *first(const struct jsl_list *list)
{
	struct jsl_list *it = jsl_list_first(list);

	return it != NULL ? jsl_container_of(it, struct jsl_queue_entry, queue) : NULL;
}

/*
 * Q6: a suspect needs an idle worker. If there is none, the least used worker gets no
 * other job until it is idle. Only one suspect at a time reserves a worker, so that
 * suspects do not stop the queue.
 */
static struct jsl_queue_peer *idle_worker(struct jsl_queue_leader *l,
					  struct jsl_queue_entry *e)
{
	enum choice choice = choice_for_retry(l, e);
	struct jsl_queue_peer *least = NULL;

	jsl_list_foreach (it, &l->ready_workers) {
		struct jsl_queue_peer *w =
			jsl_container_of(it, struct jsl_queue_peer, ready_node);

		if (w->n_alone > 0 || !jsl_list_empty(&w->blocked_node) ||
		    !may_take(l, w, e, choice))
			continue;
		if (w->used == 0)
			return w;
		if (least == NULL || w->used < least->used)
			least = w;
	}
	if (least != NULL && l->reserving == NULL) {
		l->reserving = e;
		e->reserved = least;
		least->reserved = e;
		jsl_queue__peer_refresh(l, least);
	}
	return NULL;
}

/* The first suspect that some worker fits, or NULL. */
static struct jsl_queue_entry *next_suspect(struct jsl_queue_leader *l)
{
	jsl_list_foreach (it, &l->suspects) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, queue);

		if (l->now_us >= e->expire_us || has_ready(l, e, ANY) ||
		    !JSL_RULE(Q15_PASS))
			return e;
	}
	return NULL;
}

static void assign_suspects(struct jsl_queue_leader *l)
{
	struct jsl_queue_entry *e;
	struct jsl_queue_peer *w;

	while ((e = next_suspect(l)) != NULL) {
		if (drop_expired(l, e))
			continue;
		if (l->reserving != NULL &&
		    l->reserving != e) /* another suspect is first now */
			jsl_queue__entry_unreserve(l, l->reserving);
		w = idle_worker(l, e);
		if (w == NULL || !jsl_queue__out_room_for(&l->out, e->n_joined))
			return;
		give(l, e, w);
	}
}

static void assign_retries(struct jsl_queue_leader *l, struct jsl_queue_line *line)
{
	unsigned skipped = 0;

	jsl_list_foreach_safe (it, &line->retries) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, queue);
		struct jsl_queue_peer *w;

		if (drop_expired(l, e))
			continue;
		if (next_free(l, e, ANY) == NULL || skipped == SKIP_MAX)
			return;
		w = next_free(l, e, choice_for_retry(l, e));
		if (w == NULL) {
			skipped++;
			continue;
		}
		if (!jsl_queue__out_room_for(&l->out, e->n_joined))
			return;
		give(l, e, w);
	}
}

/* The oldest new job that a free worker may take now, or NULL. */
static struct jsl_queue_entry *next_fresh(struct jsl_queue_leader *l)
{
	struct jsl_queue_entry *oldest = NULL;

	jsl_list_foreach (it, &l->lines) {
		struct jsl_queue_entry *e;

		while ((e = first(&jsl_queue__line_at(it)->new_jobs)) != NULL &&
		       drop_expired(l, e))
			;
		if (e != NULL && (oldest == NULL || e->place < oldest->place) &&
		    (next_free(l, e, NOT_HELD) != NULL || !JSL_RULE(Q15_PASS)))
			oldest = e;
	}
	return oldest;
}

static void assign_fresh(struct jsl_queue_leader *l)
{
	struct jsl_queue_entry *e;
	struct jsl_queue_peer *w;

	while ((e = next_fresh(l)) != NULL && (w = next_free(l, e, NOT_HELD)) != NULL &&
	       jsl_queue__out_room_for(&l->out, e->n_joined))
		give(l, e, w);
}

void jsl_queue__assign(struct jsl_queue_leader *l)
{
	assign_suspects(l);
	jsl_list_foreach (it, &l->lines)
		assign_retries(l, jsl_queue__line_at(it));
	assign_fresh(l);
}

/* ---- runs and orphans that last too long ---- */

/* This counts as no death. The worker may still run the job, so it is told to stop. */
static void give_up(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_peer *w = e->worker;

	if (e->limit_us == 0) {
		jsl_queue__entry_note(l, JSL_QUEUE_NOTE_CANCELLED, e, e->submitter);
		jsl_queue__entry_discard(l, e);
		return;
	}
	jsl_queue__entry_note(l, JSL_QUEUE_NOTE_SILENT, e, w->node);
	jsl_queue__send_cancel(l, w, e->id);
	jsl_queue__entry_requeue(l, e, false);
}

void jsl_queue__sweep_watched(struct jsl_queue_leader *l)
{
	uint64_t next = UINT64_MAX;

	if (l->now_us < l->watch_us)
		return;
	jsl_list_foreach_safe (it, &l->watched_jobs) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, watch_node);
		uint64_t due = jsl_queue__watch_due_us(l, e);

		if (due > l->now_us)
			next = jsl_min(next, due);
		else if (e->worker->worker_link == NULL || !jsl_queue__out_room(&l->out))
			next = l->now_us; /* unlinked: Q6 decides about its jobs */
		else
			give_up(l, e);
	}
	if (next != UINT64_MAX && next < l->now_us + SWEEP_US)
		next = l->now_us + SWEEP_US;
	l->watch_us = next;
}

/* A submitter sends all its jobs as soon as it is linked. One that it has not sent within
 * resume_us is not wanted any more. */
void jsl_queue__drop_orphans(struct jsl_queue_leader *l)
{
	while (!jsl_list_empty(&l->orphans)) {
		struct jsl_queue_entry *e =
			jsl_container_of(l->orphans.next, struct jsl_queue_entry, queue);

		assert(e->payload == NULL);
		if (l->now_us < jsl_queue__after(e->orphan_us, l->opts.resume_us))
			break;
		jsl_queue__entry_note(l, JSL_QUEUE_NOTE_CANCELLED, e, e->submitter);
		jsl_queue__entry_free(l, e);
	}
}
