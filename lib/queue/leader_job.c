/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The life of a job between its submission and its result. It may join a run of its key,
 * go back to the queue, or be quarantined. The map of keys has the primary of each shared
 * run. Invariants: a JOINED job has its payload, and its primary is in the map; an
 * abandoned primary has joined jobs.
 */

#include <assert.h>

#include "base/rule.h"
#include "base/siphash.h"
#include "queue/leader_int.h"

/* ---- messages about a job ---- */

struct jsl_queue_entry *jsl_queue__run_of(struct jsl_queue_entry *e)
{
	return e->state == JSL_QUEUE_JOB_JOINED ? e->primary : e;
}

struct jsl_queue_message *jsl_queue__send(struct jsl_queue_leader *l,
					  enum jsl_queue_kind kind,
					  const struct jsl_queue_link *to,
					  struct jsl_queue_id job)
{
	if (!l->acting) /* R4 */
		return NULL;
	return jsl_queue__out_message(&l->out, kind, to->link, job);
}

/* Best effort: a run that is not cancelled appears in the worker's next inventory. */
void jsl_queue__send_cancel(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			    struct jsl_queue_id job)
{
	struct jsl_queue_message *m;

	if (!w->ready)
		return;
	m = jsl_queue__send(l, JSL_QUEUE_CANCEL, w->worker_link, job);
	if (m != NULL)
		m->leader = l->leader;
}

void jsl_queue__send_started(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	const struct jsl_queue_entry *run = jsl_queue__run_of(e);
	struct jsl_queue_message *m;

	e->expire_us = UINT64_MAX; /* Q8 limits only the time until the start */
	if (!jsl_queue__submitter_linked(e))
		return;
	m = jsl_queue__send(l, JSL_QUEUE_STARTED, e->owner->submitter_link, e->id);
	if (m == NULL)
		return;
	m->node = run->worker->node;
	m->epoch = run->epoch;
	m->attempt = run->attempt;
	m->deaths = jsl_queue__deaths_encode(run->deaths);
}

void jsl_queue__delivery_start(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	const struct jsl_queue_entry *run = jsl_queue__run_of(e);

	if (e->delivery != JSL_QUEUE_DELIVERY_NONE || !jsl_queue__submitter_linked(e))
		return;
	if (run->state == JSL_QUEUE_JOB_FINISHED &&
	    (run->worker == NULL || !run->worker->ready))
		return;
	if (run->state != JSL_QUEUE_JOB_FINISHED &&
	    run->state != JSL_QUEUE_JOB_QUARANTINED)
		return;
	e->delivery = JSL_QUEUE_DELIVERY_DUE;
	jsl_list_push_back(&l->deliveries, &e->queue);
}

void jsl_queue__group_send_started(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	jsl_queue__send_started(l, e);
	if (e->n_joined == 0)
		return;
	jsl_list_foreach (it, &e->group) {
		struct jsl_queue_entry *other =
			jsl_container_of(it, struct jsl_queue_entry, group);

		other->queued_us = l->now_us - other->accepted_us;
		jsl_queue__send_started(l, other);
	}
}

void jsl_queue__group_delivery_start(struct jsl_queue_leader *l,
				     struct jsl_queue_entry *e)
{
	jsl_queue__delivery_start(l, e);
	if (e->n_joined == 0)
		return;
	jsl_list_foreach (it, &e->group)
		jsl_queue__delivery_start(
			l, jsl_container_of(it, struct jsl_queue_entry, group));
}

/* ---- jobs of one key ---- */

/* Each leader computes the same tag: workers report the tags of an earlier leader. */
uint64_t jsl_queue__tag(const struct jsl_blob *payload, uint64_t needs)
{
	static const uint8_t key[16] = "jsl payload tag";
	uint64_t tag = jsl_siphash(key, jsl_blob_data(payload), jsl_blob_len(payload));

	if (JSL_RULE(Q15_KEYS))
		tag ^= needs;
	return tag != 0 ? tag : 1;
}

bool jsl_queue__same_content(const struct jsl_blob *a, const struct jsl_blob *b)
{
	return a == b ||
	       (jsl_blob_len(a) == jsl_blob_len(b) &&
		memcmp(jsl_blob_data(a), jsl_blob_data(b), jsl_blob_len(a)) == 0);
}

enum jsl_queue_match jsl_queue__match(const struct jsl_queue_entry *e,
				      const struct jsl_blob *payload, uint64_t tag)
{
	bool same = e->tag == tag;

	if (e->payload != NULL && payload != NULL)
		same = same && jsl_queue__same_content(e->payload, payload);
	else if (e->tag == 0 || tag == 0)
		return JSL_QUEUE_MATCH_UNKNOWN;
	return same ? JSL_QUEUE_MATCH_SAME : JSL_QUEUE_MATCH_OTHER;
}

/* Two runs turn out to be one: @to gets what is known of @from. */
static void merge_history(struct jsl_queue_entry *to, const struct jsl_queue_entry *from)
{
	if (from->attempt > to->attempt)
		to->attempt = from->attempt;
	(void)jsl_queue__deaths_merge(&to->deaths, from->deaths);
	if (to->n_tries == 0) {
		memcpy(to->tries, from->tries, sizeof(to->tries));
		to->n_tries = from->n_tries;
	}
	if (to->last_worker.id == 0)
		to->last_worker = from->last_worker;
	if (to->limit_us == 0)
		to->limit_us = from->limit_us;
	to->inherited = to->inherited || from->inherited;
}

/* Give the jobs that joined @from, and its place in the map of keys, to @to. */
static void move_group(struct jsl_queue_leader *l, struct jsl_queue_entry *from,
		       struct jsl_queue_entry *to)
{
	struct jsl_list *it;
	int r;

	assert(to->n_joined == 0 && !to->holds_key && from->holds_key);
	while ((it = jsl_list_pop_front(&from->group)) != NULL) {
		jsl_container_of(it, struct jsl_queue_entry, group)->primary = to;
		jsl_list_push_back(&to->group, it);
	}
	to->n_joined = from->n_joined;
	from->n_joined = 0;
	jsl_queue__key_unmap(l, from);
	r = jsl_queue__key_map(l, to);
	assert(r == 0); /* @from has just left the map: no memory is needed */
	(void)r;
}

static struct jsl_queue_entry *hand_over(struct jsl_queue_leader *l,
					 struct jsl_queue_entry *e)
{
	struct jsl_queue_entry *to =
		jsl_container_of(e->group.next, struct jsl_queue_entry, group);

	assert(e->n_joined > 0);
	jsl_queue__entry_unjoin(l, to);
	move_group(l, e, to);
	merge_history(to, e);
	return to;
}

void jsl_queue__borrow_payload(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	const struct jsl_queue_entry *other;

	if (e->payload != NULL || e->n_joined == 0)
		return;
	other = jsl_container_of(e->group.next, struct jsl_queue_entry, group);
	jsl_queue__entry_set_payload(l, e, other->payload, other->line);
}

static void drop_expired_submitters(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (e->n_joined == 0)
		return;
	jsl_list_foreach_safe (it, &e->group) {
		struct jsl_queue_entry *other =
			jsl_container_of(it, struct jsl_queue_entry, group);

		if (!other->owner->submitter_expired)
			continue;
		jsl_queue__entry_note(l, JSL_QUEUE_NOTE_CANCELLED, other,
				      other->submitter);
		jsl_queue__entry_free(l, other);
	}
}

static void unjoin_sent(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (e->n_joined == 0)
		return;
	jsl_list_foreach_safe (it, &e->group) {
		struct jsl_queue_entry *other =
			jsl_container_of(it, struct jsl_queue_entry, group);

		if (other->delivery == JSL_QUEUE_DELIVERY_SENT)
			jsl_queue__entry_unjoin_sent(l, other);
	}
}

/* ---- deaths (Q6) ---- */

static void quarantine(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_node node = {0};

	if (e->n_tries > 0)
		node = e->tries[e->n_tries - 1].node;
	if (e->worker != NULL)
		jsl_queue__send_cancel(l, e->worker, e->id);
	jsl_queue__entry_set_quarantined(l, e);
	jsl_queue__entry_note(l, JSL_QUEUE_NOTE_QUARANTINED, e, node);
	jsl_queue__group_delivery_start(l, e);
}

void jsl_queue__entry_deaths_changed(struct jsl_queue_leader *l,
				     struct jsl_queue_entry *e)
{
	if (e->state == JSL_QUEUE_JOB_RECOVERING || e->state == JSL_QUEUE_JOB_FINISHED)
		return;
	jsl_queue__borrow_payload(l, e);
	if (jsl_queue__is_deadly(l, e)) {
		if (e->state != JSL_QUEUE_JOB_QUARANTINED)
			quarantine(l, e);
	} else if (e->state == JSL_QUEUE_JOB_RUNNING) {
		if (jsl_queue__is_suspect(e) && !e->alone) {
			e->alone = true;
			e->worker->n_alone++;
			jsl_queue__peer_refresh(l, e->worker);
		}
	} else if (e->payload == NULL) {
		jsl_queue__entry_hold(l, e);
	} else {
		jsl_queue__entry_enqueue(l, e, true);
	}
}

/* ---- joining a run ---- */

void jsl_queue__key_gather(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_entry *p = jsl_queue__key_get(l, e->key);

	if (!jsl_queue__has_key(e) || e->holds_key)
		return;
	if (e->state == JSL_QUEUE_JOB_FINISHED && e->worker == NULL)
		return; /* its result is lost: no job can join it */
	if (p == NULL) {
		(void)jsl_queue__key_map(l, e); /* without memory: no job joins it */
		return;
	}
	if (!jsl_queue__is_pending(p) ||
	    jsl_queue__match(p, e->payload, e->tag) != JSL_QUEUE_MATCH_SAME ||
	    p->payload == NULL)
		return;
	move_group(l, p, e);
	merge_history(e, p);
	jsl_queue__entry_join(l, p, e);
	p->n_tries = 0; /* they belong to the run, which is that of @e */
	if (e->state == JSL_QUEUE_JOB_RUNNING) {
		jsl_queue__entry_watch(l, e);
		jsl_queue__deaths_clamp(l, &e->deaths, 1); /* too late for quarantine */
		jsl_queue__entry_deaths_changed(l, e);
		jsl_queue__group_send_started(l, e);
	}
	jsl_queue__group_delivery_start(l, e);
}

bool jsl_queue__key_join(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_entry *p = jsl_queue__key_get(l, e->key);

	if (p == NULL || p == e || e->payload == NULL ||
	    e->state == JSL_QUEUE_JOB_JOINED ||
	    jsl_queue__match(p, e->payload, e->tag) != JSL_QUEUE_MATCH_SAME)
		return false;
	jsl_queue__entry_join(l, e, p);
	e->n_tries = 0;
	if (p->state == JSL_QUEUE_JOB_RUNNING)
		jsl_queue__send_started(l, e);
	else
		jsl_queue__delivery_start(l, e);
	return true;
}

/* ---- jobs of an earlier leader, which a worker may run (Q2) ---- */

bool jsl_queue__has_reported(const struct jsl_queue_leader *l, struct jsl_queue_node node)
{
	const struct jsl_queue_peer *p = jsl_queue__peer_get(l, node.id);

	if (node.id == 0)
		return true;
	if (p == NULL || p->node.boot < node.boot)
		return false;
	return p->node.boot > node.boot || p->reported ||
	       p->member == JSL_QUEUE_MEMBER_FAILED || p->member == JSL_QUEUE_MEMBER_LEFT;
}

/* True if no worker that the submitters of this run named may still run it. */
static bool all_have_reported(const struct jsl_queue_leader *l,
			      const struct jsl_queue_entry *e)
{
	if (!jsl_queue__has_reported(l, e->last_worker))
		return false;
	if (e->n_joined == 0)
		return true;
	jsl_list_foreach (it, &e->group)
		if (!jsl_queue__has_reported(
			    l, jsl_container_of(it, struct jsl_queue_entry, group)
				       ->last_worker))
			return false;
	return true;
}

/* @node does not have the job. Returns false if it lives and thus never got it; else its
 * death counts, though no leader saw it (Q6). */
static bool count_last_worker(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			      struct jsl_queue_node node)
{
	const struct jsl_queue_peer *p = jsl_queue__peer_get(l, node.id);
	struct jsl_queue_try *t;

	if (node.id == 0)
		return true;
	if (p->node.boot == node.boot && p->reported)
		return false;
	t = jsl_queue__entry_add_try(e, node);
	if (t->died)
		return true;
	t->lost = p->member != JSL_QUEUE_MEMBER_LEFT || p->node.boot > node.boot;
	t->died = t->lost;
	t->unseen = t->died && e->deaths.apart;
	if (t->unseen)
		e->deaths.unseen++;
	else
		e->deaths.seen += t->died;
	return true;
}

/* No worker runs it: count the run that its submitter knew of, and queue it. */
static void release(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (!count_last_worker(l, e, e->last_worker))
		e->attempt -=
			e->attempt > 0; /* the assignment did not arrive: uncounted */
	if (e->n_joined > 0)
		jsl_list_foreach (it, &e->group)
			(void)count_last_worker(
				l, e,
				jsl_container_of(it, struct jsl_queue_entry, group)
					->last_worker);
	jsl_queue__entry_enqueue(l, e, false);
	jsl_queue__entry_deaths_changed(l, e);
}

void jsl_queue__recover(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	assert(e->payload != NULL && e->worker == NULL);
	e->inherited = true;
	jsl_queue__entry_hold(l, e);
	if (!JSL_RULE(Q2)) {
		jsl_queue__entry_enqueue(l, e, false);
		return;
	}
	if (l->n_awaited == 0 && all_have_reported(l, e)) {
		release(l, e);
		return;
	}
	if (l->n_state[JSL_QUEUE_JOB_RECOVERING] == 1)
		l->probe_us = jsl_queue__after(l->now_us, l->opts.inventory_wait_us);
}

void jsl_queue__release_recovering(struct jsl_queue_leader *l)
{
	if (!l->recheck)
		return;
	l->recheck = false;
	if (l->n_awaited > 0)
		return;
	l->service.recovering = false;
	jsl_list_foreach_safe (it, &l->recovering_jobs) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, queue);

		if (all_have_reported(l, e))
			release(l, e);
	}
}

/* ---- the end of a run and of a job ---- */

static void promote(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_entry *to = hand_over(l, e);

	if (e->state == JSL_QUEUE_JOB_RECOVERING)
		jsl_queue__recover(l, to);
	else
		jsl_queue__entry_enqueue(l, to, false);
	l->out.more = true; /* this step may have passed its list already */
}

/* The payload itself decides. Jobs that joined because of a false tag get their own run.
 */
void jsl_queue__key_check_content(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	uint64_t tag = jsl_queue__tag(e->payload, e->line->needs);
	bool other = e->tag != 0 && e->tag != tag;

	if (!jsl_queue__has_key(e))
		return;
	e->tag = tag;
	if (other && e->n_joined > 0)
		promote(l, e);
	else if (other)
		jsl_queue__key_unmap(l, e);
}

/* Queue the run again for the submitters that wait for it. Frees @e if there are none. */
static void requeue_run(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			struct jsl_queue_node node)
{
	drop_expired_submitters(l, e);
	if (e->n_joined > 0 && (jsl_queue__is_abandoned(e) || e->payload == NULL)) {
		struct jsl_queue_entry *to = hand_over(l, e);

		if (jsl_queue__is_abandoned(e) || e->owner->submitter_expired)
			jsl_queue__entry_free(l, e);
		else
			jsl_queue__entry_hold(l, e); /* its submitter may send it again */
		e = to;
	}
	jsl_queue__entry_note(l, JSL_QUEUE_NOTE_REQUEUED, e, node);
	if (jsl_queue__is_abandoned(e) ||
	    (e->payload == NULL && e->owner->submitter_expired)) {
		jsl_queue__entry_free(l, e); /* no submitter waits for it (Q3) */
	} else if (e->payload == NULL) {
		jsl_queue__entry_hold(l, e);
	} else if (jsl_queue__key_join(l, e)) {
		return;
	} else if (e->inherited && l->n_awaited > 0) {
		e->last_worker = (struct jsl_queue_node){
			0}; /* it reported that it does not have it */
		jsl_queue__recover(l, e);
	} else {
		jsl_queue__entry_enqueue(l, e, true);
	}
}

void jsl_queue__entry_requeue(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			      bool same_attempt)
{
	struct jsl_queue_node node = e->worker->node;

	jsl_queue__entry_detach(l, e);
	if (same_attempt) {
		e->attempt -= e->attempt > 0;
		if (e->n_tries > 0 &&
		    jsl_queue__same_node(e->tries[e->n_tries - 1].node, node))
			e->n_tries--;
	}
	requeue_run(l, e, node);
}

/* Submitters that were sent the result need no other run. */
void jsl_queue__entry_lose_result(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_node node = e->worker->node;
	struct jsl_queue_entry *to;

	assert(e->state == JSL_QUEUE_JOB_FINISHED);
	unjoin_sent(l, e);
	if (e->delivery != JSL_QUEUE_DELIVERY_SENT) {
		jsl_queue__entry_requeue(l, e, false);
		return;
	}
	jsl_queue__entry_detach(l, e);
	if (e->n_joined == 0) {
		jsl_queue__key_unmap(l, e);
		return;
	}
	to = hand_over(l, e);
	requeue_run(l, to, node);
}

/* Other jobs have joined @e: they keep its run, or take its place in the queue. */
static void discard_shared(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (jsl_queue__is_pending(e)) {
		promote(l, e);
		jsl_queue__entry_free(l, e);
		return;
	}
	jsl_list_remove(&e->owner_node);
	jsl_queue__delivery_reset(e);
	jsl_queue__entry_watch(l, e);
}

/* True if no inventory of @w on its present link is going to list @e. */
static bool has_reported(const struct jsl_queue_peer *w, const struct jsl_queue_entry *e)
{
	return w->ready ||
	       (w->worker_link != NULL && e->listed_link == w->worker_link->serial);
}

void jsl_queue__entry_discard(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_peer *w = e->worker;
	struct jsl_queue_entry *p = e->primary;

	if (e->n_joined > 0) {
		discard_shared(l, e);
		return;
	}
	if (w != NULL && e->state == JSL_QUEUE_JOB_RUNNING)
		jsl_queue__send_cancel(l, w, e->id);
	else if (w != NULL && has_reported(w, e))
		jsl_queue__send(l, JSL_QUEUE_FORGET, w->worker_link, e->id);
	jsl_queue__entry_free(l, e);
	if (p != NULL && jsl_queue__is_abandoned(p) && p->n_joined == 0)
		jsl_queue__entry_discard(l, p);
}
