/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Workers: their inventories, from which a new leader learns what runs (Q2), their
 * messages, and their jobs when they are gone (Q3, Q6). The leader believes a worker only
 * about jobs that it was given or has listed. Other messages have no effect, and those
 * that no race explains end the link. Only the death of a process counts against its
 * jobs: a lost link or a clean stop does not.
 */

#include <assert.h>
#include <errno.h>

#include "base/rule.h"
#include "base/util.h"
#include "queue/leader_int.h"

#define PARTS_MAX  256 /* messages of one inventory */
#define PROBES_MAX 64  /* in one update */

/* ---- inventories ---- */

static void take_over(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
		      struct jsl_queue_entry *e, const struct jsl_queue_item *it)
{
	jsl_queue__entry_attach(l, e, w, it->finished);
	e->epoch = it->epoch;
	e->attempt = jsl_max(e->attempt, jsl_max(it->attempt, 1));
	jsl_queue__entry_note(l, JSL_QUEUE_NOTE_ADOPTED, e, w->node);
	if (!it->finished)
		jsl_queue__send_started(l, e);
	jsl_queue__key_gather(l, e);
}

/* Another worker has this job. Tell @w to cancel it or to drop its result. */
static void drop_surplus(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			 const struct jsl_queue_item *it)
{
	struct jsl_queue_message *m =
		jsl_queue__send(l, it->finished ? JSL_QUEUE_FORGET : JSL_QUEUE_CANCEL,
				w->worker_link, it->job);

	if (m != NULL && !it->finished)
		m->leader = l->leader;
	jsl_queue__out_note(&l->out, &(struct jsl_queue_note){
					     .type = JSL_QUEUE_NOTE_DUPLICATE,
					     .job = it->job,
					     .node = w->node,
					     .attempt = it->attempt,
					     .epoch = l->leader.epoch,
				     });
}

static bool outcome_was_sent(const struct jsl_queue_entry *e)
{
	if (jsl_queue__is_abandoned(e) || e->delivery == JSL_QUEUE_DELIVERY_SENT)
		return true;
	if (e->n_joined == 0)
		return false;
	jsl_list_foreach (it, &e->group)
		if (jsl_container_of(it, struct jsl_queue_entry, group)->delivery ==
		    JSL_QUEUE_DELIVERY_SENT)
			return true;
	return false;
}

static void list_finished(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			  struct jsl_queue_entry *e, const struct jsl_queue_item *it)
{
	assert(w != NULL);
	if (e->state == JSL_QUEUE_JOB_FINISHED && e->worker == NULL &&
	    e->delivery == JSL_QUEUE_DELIVERY_SENT) { /* the worker that keeps its result
							 is back */
		e->worker = w;
		jsl_list_push_back(&w->jobs, &e->worker_node);
	}
	if (e->state == JSL_QUEUE_JOB_FINISHED && e->worker == w) {
		jsl_queue__key_gather(l, e);
		return;
	}
	if (e->state == JSL_QUEUE_JOB_FINISHED ||
	    (e->state == JSL_QUEUE_JOB_QUARANTINED && outcome_was_sent(e))) {
		drop_surplus(l, w, it);
		return;
	}
	if (e->state == JSL_QUEUE_JOB_RUNNING && e->worker != w)
		jsl_queue__send_cancel(l, e->worker, e->id);
	take_over(l, w, e, it);
}

static void list_running(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			 struct jsl_queue_entry *e, const struct jsl_queue_item *it)
{
	if (jsl_queue__is_pending(e)) {
		take_over(l, w, e, it);
	} else if (e->state == JSL_QUEUE_JOB_RUNNING && e->worker == w) {
		e->heard_us = l->now_us;
		e->attempt = jsl_max(e->attempt, it->attempt);
	} else if (e->worker != w) {
		drop_surplus(l, w, it);
	} else {
		e->listed_link = 0; /* it was FINISHED there: the result is lost */
	}
}

static bool submitter_is_gone(const struct jsl_queue_peer *p,
			      const struct jsl_queue_item *it)
{
	bool failed = p->member == JSL_QUEUE_MEMBER_FAILED ||
		      p->member == JSL_QUEUE_MEMBER_LEFT;

	if (p->node.boot != it->submitter.boot)
		return p->node.boot > it->submitter.boot;
	return p->submitter_link == NULL &&
	       (failed || (p->submitter_expired && !it->finished));
}

/* True if jobs with the same key and payload wait for such a run. */
static bool is_shared(const struct jsl_queue_leader *l, const struct jsl_queue_item *it)
{
	const struct jsl_queue_entry *p = jsl_queue__key_get(l, it->key);

	return p != NULL && jsl_queue__is_pending(p) && p->payload != NULL &&
	       jsl_queue__match(p, NULL, it->tag) == JSL_QUEUE_MATCH_SAME;
}

/* No submitter has sent this job yet. Keep it; the submitter will send the payload. */
static int adopt(struct jsl_queue_leader *l, struct jsl_queue_link *k,
		 const struct jsl_queue_item *it)
{
	struct jsl_queue_peer *w = k->peer;
	struct jsl_queue_peer *owner = jsl_queue__peer_make(l, it->submitter.id);
	struct jsl_queue_entry *e;
	bool gone;

	if (owner == NULL)
		return -ENOMEM;
	gone = submitter_is_gone(owner, it);
	if (gone && !is_shared(l, it)) {
		drop_surplus(l, w, it);
		return 0;
	}
	e = jsl_queue__entry_new(l, it->job, owner, it->submitter);
	if (e == NULL)
		return -ENOMEM;
	e->deaths = jsl_queue__deaths_decode(e, it->deaths);
	jsl_queue__deaths_clamp(l, &e->deaths, 1);
	e->listed_link = k->serial;
	e->inherited = true;
	e->key = it->key;
	e->tag = jsl_queue__has_key(e) ? it->tag : 0;
	take_over(l, w, e, it);
	if (gone)
		jsl_queue__entry_discard(
			l, e); /* the run goes on for the jobs that joined it */
	else
		jsl_queue__peer_away(l, owner);
	return 0;
}

/* An earlier leader let this job run by itself: separate it. Returns false if it has its
 * result. */
static bool list_joined(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			struct jsl_queue_entry *e, const struct jsl_queue_item *it)
{
	struct jsl_queue_entry *p = e->primary;

	if (e->delivery == JSL_QUEUE_DELIVERY_SENT) {
		drop_surplus(l, w, it);
		return false;
	}
	jsl_queue__entry_unjoin(l, e);
	if (jsl_queue__is_abandoned(p) && p->n_joined == 0)
		jsl_queue__entry_discard(l, p);
	return true;
}

static int list_item(struct jsl_queue_leader *l, struct jsl_queue_link *k,
		     const struct jsl_queue_item *it)
{
	struct jsl_queue_entry *e = jsl_queue__entry_get(l, it->job);
	struct jsl_queue_peer *w = k->peer;

	if (it->submitter.id == 0 || it->submitter.boot == 0 ||
	    it->attempt > JSL_QUEUE_ATTEMPT_MAX)
		return -EPROTO;
	k->running += !it->finished;
	if (k->running > JSL_QUEUE_SLOTS_MAX)
		return -EPROTO;
	if (e == NULL)
		return adopt(l, k, it);
	if (e->listed_link == k->serial)
		return -EPROTO; /* listed twice */
	e->listed_link = k->serial;
	if (!jsl_queue__same_node(e->submitter, it->submitter))
		return -EPROTO; /* an id names one job only */
	if (e->state == JSL_QUEUE_JOB_JOINED && !list_joined(l, w, e, it))
		return 0;
	if (it->finished)
		list_finished(l, w, e, it);
	else
		list_running(l, w, e, it);
	return 0;
}

/* Q5: a job that was assigned and is not listed did not arrive, or is lost. */
static void finish_inventory(struct jsl_queue_leader *l, struct jsl_queue_peer *w)
{
	struct jsl_list *it = w->jobs.prev;

	while (it != &w->jobs) { /* the newest first: each goes to the front */
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, worker_node);

		it = it->prev;
		if (e->listed_link == w->worker_link->serial)
			continue;
		if (e->state == JSL_QUEUE_JOB_FINISHED)
			jsl_queue__entry_lose_result(l, e);
		else
			jsl_queue__entry_requeue(l, e, true);
	}
	w->ready = true;
	w->reported = true;
	jsl_queue__peer_refresh(l, w);
	jsl_list_foreach (done, &w->jobs)
		jsl_queue__group_delivery_start(
			l, jsl_container_of(done, struct jsl_queue_entry, worker_node));
}

static int inventory(struct jsl_queue_leader *l, struct jsl_queue_link *k,
		     const struct jsl_queue_message *m)
{
	int r;

	if (m->n_items > JSL_QUEUE_INVENTORY_MAX || ++k->parts > PARTS_MAX)
		return -EPROTO;
	r = jsl_queue__out_reserve(&l->out, 2 * m->n_items);
	for (size_t i = 0; r == 0 && i < m->n_items; i++)
		r = list_item(l, k, &m->items[i]);
	if (r == 0 && !m->more)
		finish_inventory(l, k->peer);
	return r;
}

/* ---- probes of workers without an inventory ---- */

static void probe(struct jsl_queue_leader *l, struct jsl_queue_node node)
{
	const struct jsl_queue_node *probes = l->out.probes.items;

	for (size_t i = 0; i < l->out.probes.n; i++)
		if (probes[i].id == node.id)
			return;
	if (l->out.probes.n < PROBES_MAX)
		jsl_queue__out_probe(&l->out, node);
}

static void probe_last_workers(struct jsl_queue_leader *l,
			       const struct jsl_queue_entry *e)
{
	if (!jsl_queue__has_reported(l, e->last_worker))
		probe(l, e->last_worker);
	if (e->n_joined == 0)
		return;
	jsl_list_foreach (it, &e->group) {
		struct jsl_queue_node named =
			jsl_container_of(it, struct jsl_queue_entry, group)->last_worker;

		if (!jsl_queue__has_reported(l, named))
			probe(l, named);
	}
}

void jsl_queue__probe(struct jsl_queue_leader *l)
{
	if (!jsl_queue__is_recovering(l) || l->now_us < l->probe_us)
		return;
	l->probe_us = jsl_queue__after(l->now_us, l->opts.inventory_wait_us);
	jsl_map_foreach (n, &l->peers) {
		const struct jsl_queue_peer *p =
			jsl_container_of(n, struct jsl_queue_peer, by_id);

		if (p->awaited)
			probe(l, p->node);
	}
	jsl_list_foreach (it, &l->recovering_jobs) {
		const struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, queue);

		probe_last_workers(l, e);
	}
}

/* ---- messages about a job ---- */

static void set_slots(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
		      uint32_t slots)
{
	w->slots = slots < JSL_QUEUE_SLOTS_MAX ? slots : JSL_QUEUE_SLOTS_MAX;
	jsl_queue__peer_unblock(l, w);
}

/* The worker knows a higher epoch (R11), or has no free slot: this is no attempt. */
static int refused(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
		   struct jsl_queue_entry *e, enum jsl_queue_reason reason)
{
	if (reason != JSL_QUEUE_STALE && reason != JSL_QUEUE_NO_SLOT)
		return -EPROTO;
	jsl_queue__peer_block(l, w);
	if (e != NULL && e->state == JSL_QUEUE_JOB_RUNNING)
		jsl_queue__entry_requeue(l, e, true);
	return 0;
}

static void handed_back(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (e->state == JSL_QUEUE_JOB_FINISHED)
		jsl_queue__entry_lose_result(l,
					     e); /* the worker has dropped the result */
	else
		jsl_queue__entry_requeue(l, e, false);
}

/* Q4: the worker had the job before it was assigned. */
static int running(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		   const struct jsl_queue_message *m)
{
	if (m->attempt > JSL_QUEUE_ATTEMPT_MAX)
		return -EPROTO;
	e->heard_us = l->now_us;
	if (m->attempt > e->attempt)
		e->attempt = m->attempt;
	return 0;
}

static int progress(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		    const struct jsl_queue_message *m)
{
	e->heard_us = l->now_us;
	jsl_queue__forward_progress(l, e, m);
	return 0;
}

/* The message crossed a CANCEL, or the worker lies: it has no effect. */
static int ignore(struct jsl_queue_leader *l, const struct jsl_queue_peer *w,
		  const struct jsl_queue_message *m)
{
	jsl_queue__out_note(&l->out, &(struct jsl_queue_note){
					     .type = JSL_QUEUE_NOTE_STRANGE,
					     .job = m->job,
					     .node = w->node,
					     .attempt = m->attempt,
					     .epoch = l->leader.epoch,
				     });
	return 0;
}

/* A message about a job that the worker should have. */
static int of_job(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
		  const struct jsl_queue_message *m)
{
	struct jsl_queue_entry *e = jsl_queue__entry_get(l, m->job);
	bool has = e != NULL && e->worker == w;

	if (m->kind == JSL_QUEUE_PROGRESS &&
	    jsl_blob_len(m->payload) > JSL_QUEUE_PROGRESS_MAX)
		return -EPROTO;
	/* It refused a CANCEL (R11, I3). Closing the link makes it send an inventory,
	 * which says whether it still runs the job. */
	if (m->kind == JSL_QUEUE_REFUSED && m->reason == JSL_QUEUE_STALE && !has)
		return -EAGAIN;
	if (m->kind == JSL_QUEUE_REFUSED)
		return refused(l, w, has ? e : NULL, m->reason);
	if (!has || (m->kind != JSL_QUEUE_HANDBACK && e->state != JSL_QUEUE_JOB_RUNNING))
		return ignore(l, w, m);
	if (m->kind == JSL_QUEUE_RUNNING)
		return running(l, e, m);
	if (m->kind == JSL_QUEUE_PROGRESS)
		return progress(l, e, m);
	handed_back(l, e);
	return 0;
}

static bool is_wanted(const struct jsl_queue_entry *e)
{
	if (e->delivery != JSL_QUEUE_DELIVERY_SENT && !jsl_queue__is_abandoned(e))
		return true;
	if (e->n_joined == 0)
		return false;
	jsl_list_foreach (it, &e->group)
		if (jsl_container_of(it, struct jsl_queue_entry, group)->delivery !=
		    JSL_QUEUE_DELIVERY_SENT)
			return true;
	return false;
}

static int duplicate(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
		     const struct jsl_queue_message *m, bool forget)
{
	jsl_queue__out_note(&l->out, &(struct jsl_queue_note){
					     .type = JSL_QUEUE_NOTE_DUPLICATE,
					     .job = m->job,
					     .node = w->node,
					     .attempt = m->attempt,
					     .epoch = l->leader.epoch,
				     });
	if (forget)
		jsl_queue__send(l, JSL_QUEUE_FORGET, w->worker_link, m->job);
	return 0;
}

/* Q7: the first result counts, of any attempt, if the worker had the job. */
static int result(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
		  const struct jsl_queue_message *m)
{
	struct jsl_queue_entry *e = jsl_queue__entry_get(l, m->job);

	if (m->outcome != JSL_QUEUE_DONE)
		return -EPROTO;
	if (e == NULL) /* it was delivered or dropped */
		return duplicate(l, w, m, true);
	if (jsl_queue__out_reserve(&l->out, e->n_joined + JSL_QUEUE_DIRECT) < 0)
		return -ENOMEM;
	/* The worker lies, or it went on with a run after it refused the CANCEL (I3). */
	if (jsl_queue__entry_find_try(e, w->node) == NULL)
		return duplicate(l, w, m, true);
	if (e->state == JSL_QUEUE_JOB_QUARANTINED)
		return duplicate(l, w, m, true);
	if (e->state == JSL_QUEUE_JOB_FINISHED) {
		if (e->worker == w)
			e->fetching = false; /* even if no submitter waits any more */
		if (!JSL_RULE(Q7))
			e->delivery = JSL_QUEUE_DELIVERY_NONE;
		else if (e->worker != w || !is_wanted(e))
			return duplicate(l, w, m, e->worker != w);
		jsl_queue__forward_result(l, e, m);
		return 0;
	}
	if (e->state == JSL_QUEUE_JOB_RUNNING && e->worker != w)
		jsl_queue__send_cancel(l, e->worker, e->id);
	jsl_queue__entry_attach(l, e, w, true);
	jsl_queue__forward_result(l, e, m);
	return 0;
}

int jsl_queue__leader_worker_message(struct jsl_queue_leader *l, struct jsl_queue_link *k,
				     const struct jsl_queue_message *m)
{
	struct jsl_queue_peer *w = k->peer;

	if ((m->kind == JSL_QUEUE_INVENTORY) == w->ready)
		return -EPROTO; /* one inventory, before all else */
	switch (m->kind) {
	case JSL_QUEUE_INVENTORY: {
		int r = inventory(l, k, m);

		if (r == 0)
			set_slots(l, w, m->slots);
		return r;
	}
	case JSL_QUEUE_RESULT: return result(l, w, m);
	case JSL_QUEUE_SLOTS: set_slots(l, w, m->slots); return 0;
	case JSL_QUEUE_RUNNING:
	case JSL_QUEUE_HANDBACK:
	case JSL_QUEUE_PROGRESS:
	case JSL_QUEUE_REFUSED: return of_job(l, w, m);
	default: return -EPROTO;
	}
}

/* ---- workers come and go ---- */

void jsl_queue__unlink_worker(struct jsl_queue_leader *l, struct jsl_queue_peer *p)
{
	p->worker_link = NULL;
	p->ready = false;
	if (p->reserved != NULL)
		jsl_queue__entry_unreserve(l, p->reserved);
	jsl_list_foreach (it, &p->jobs) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, worker_node);

		jsl_queue__group_delivery_reset(e);
	}
	jsl_queue__peer_unblock(l, p);
}

void jsl_queue__worker_up(struct jsl_queue_leader *l, struct jsl_queue_link *k,
			  uint64_t features)
{
	struct jsl_queue_peer *p = k->peer;

	jsl_queue__unlink_worker(l, p);
	p->worker_link = k;
	p->features = features;
	p->slots = 0;
	jsl_list_remove(&p->worker_away_node);
	jsl_queue__peer_refresh(l, p);
}

/* Processes of node @id up to @boot are dead. That counts against all jobs that they
 * ran, also those that were requeued before. */
static void count_deaths(struct jsl_queue_leader *l, uint64_t id, uint64_t boot)
{
	jsl_map_foreach (n, &l->entries) {
		struct jsl_queue_entry *e =
			jsl_container_of(n, struct jsl_queue_entry, by_id);
		uint32_t before = e->deaths.seen;

		for (uint32_t i = 0; i < e->n_tries; i++) {
			struct jsl_queue_try *t = &e->tries[i];

			if (t->node.id != id || t->node.boot == 0 ||
			    t->node.boot > boot || !t->lost || t->died)
				continue;
			t->died = true;
			e->deaths.seen++;
		}
		if (e->deaths.seen != before)
			jsl_queue__entry_deaths_changed(l, e);
	}
}

/* If the link is up, the worker may live: tell it to drop the result. */
static void lose_result(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			struct jsl_queue_entry *e)
{
	if (w->ready && !is_wanted(e))
		return; /* FORGET follows when it is delivered */
	if (w->ready)
		jsl_queue__send(l, JSL_QUEUE_FORGET, w->worker_link, e->id);
	jsl_queue__entry_lose_result(l, e);
}

static void lose_run(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
		     struct jsl_queue_entry *e, enum jsl_queue_gone how)
{
	jsl_queue__entry_find_try(e, w->node)->lost = how != JSL_QUEUE_GONE_CLEAN;
	jsl_queue__send_cancel(l, w, e->id);
	jsl_queue__entry_requeue(l, e, false);
}

void jsl_queue__worker_gone(struct jsl_queue_leader *l, struct jsl_queue_peer *w,
			    enum jsl_queue_gone how)
{
	struct jsl_list *it = w->jobs.prev;

	jsl_list_remove(&w->worker_away_node);
	while (it != &w->jobs) { /* the newest first: each goes to the front */
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, worker_node);

		it = it->prev;
		if (e->state == JSL_QUEUE_JOB_FINISHED)
			lose_result(l, w, e);
		else
			lose_run(l, w, e, how);
	}
	if (how == JSL_QUEUE_GONE_DIED)
		count_deaths(l, w->node.id, w->node.boot);
	jsl_queue__peer_refresh(l, w);
}

void jsl_queue__worker_revived(struct jsl_queue_leader *l, struct jsl_queue_peer *w)
{
	jsl_map_foreach (n, &l->entries) {
		struct jsl_queue_entry *e =
			jsl_container_of(n, struct jsl_queue_entry, by_id);
		struct jsl_queue_try *t = jsl_queue__entry_find_try(e, w->node);
		uint32_t *count;

		if (t == NULL || !t->died)
			continue;
		if (e->state == JSL_QUEUE_JOB_QUARANTINED && outcome_was_sent(e))
			continue;
		count = t->unseen ? &e->deaths.unseen : &e->deaths.seen;
		assert(*count > 0);
		(*count)--;
		t->died = t->unseen = false;
		jsl_queue__entry_deaths_changed(l, e);
	}
}

void jsl_queue__worker_down(struct jsl_queue_leader *l, struct jsl_queue_peer *p,
			    bool clean)
{
	jsl_queue__unlink_worker(l, p);
	if (clean || p->member == JSL_QUEUE_MEMBER_LEFT) {
		jsl_queue__worker_gone(l, p, JSL_QUEUE_GONE_CLEAN);
	} else if (p->member == JSL_QUEUE_MEMBER_FAILED) {
		jsl_queue__worker_gone(l, p, JSL_QUEUE_GONE_DIED);
	} else {
		p->worker_away_us = l->now_us;
		jsl_list_remove(&p->worker_away_node);
		jsl_list_push_back(&l->workers_away, &p->worker_away_node);
	}
}
