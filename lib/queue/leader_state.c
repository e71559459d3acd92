/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The leader's tables: the nodes that it knows, the jobs that it has, and the keys that
 * jobs share. Each change of a job's state goes through here, so that lists and counters
 * cannot disagree. Invariant: a job is in one list at most, the one of its state or
 * deliveries, and the counters of its worker agree with it.
 */

#include <assert.h>
#include <stdlib.h>

#include "base/rule.h"
#include "base/util.h"
#include "queue/leader_int.h"

/* ---- nodes ---- */

struct jsl_queue_peer *jsl_queue__peer_get(const struct jsl_queue_leader *l, uint64_t id)
{
	struct jsl_map_node *n = jsl_map_get(&l->peers, jsl_key_u64(id));

	return n != NULL ? jsl_container_of(n, struct jsl_queue_peer, by_id) : NULL;
}

struct jsl_queue_peer *jsl_queue__peer_make(struct jsl_queue_leader *l, uint64_t id)
{
	struct jsl_queue_peer *p = jsl_queue__peer_get(l, id);

	if (p != NULL)
		return p;
	p = calloc(1, sizeof(*p));
	if (p == NULL)
		return NULL;
	if (jsl_map_put(&l->peers, jsl_key_u64(id), &p->by_id) < 0) {
		free(p);
		return NULL;
	}
	p->node.id = id;
	jsl_list_init(&p->jobs);
	jsl_list_init(&p->ready_node);
	jsl_list_init(&p->free_node);
	jsl_list_init(&p->worker_away_node);
	jsl_list_init(&p->blocked_node);
	jsl_list_init(&p->submitted);
	jsl_list_init(&p->submitter_away_node);
	return p;
}

bool jsl_queue__peer_is_gone(const struct jsl_queue_peer *p)
{
	return p->member == JSL_QUEUE_MEMBER_FAILED || p->member == JSL_QUEUE_MEMBER_LEFT;
}

static void move(struct jsl_list *node, struct jsl_list *list, bool in)
{
	if (in && jsl_list_empty(node))
		jsl_list_push_back(list, node);
	else if (!in)
		jsl_list_remove(node);
}

void jsl_queue__peer_refresh(struct jsl_queue_leader *l, struct jsl_queue_peer *p)
{
	bool useful = p->ready && !jsl_queue__peer_is_gone(p) && p->slots > 0;
	bool is_free = useful && p->reserved == NULL && p->n_alone == 0 &&
		       p->used < p->slots && jsl_list_empty(&p->blocked_node);
	bool silent = !p->reported && !jsl_queue__peer_is_gone(p) &&
		      (p->worker_link != NULL ||
		       (p->member == JSL_QUEUE_MEMBER_ALIVE && p->member_is_worker));

	if (p->reserved != NULL && !useful) {
		jsl_queue__entry_unreserve(l, p->reserved); /* refreshes again */
		return;
	}
	move(&p->ready_node, &l->ready_workers, useful);
	move(&p->free_node, &l->free_workers, is_free);
	if (silent != p->awaited) {
		l->n_awaited += silent ? 1 : -1;
		p->awaited = silent;
	}
	l->recheck = true;
}

void jsl_queue__peer_block(struct jsl_queue_leader *l, struct jsl_queue_peer *w)
{
	jsl_list_remove(&w->blocked_node);
	jsl_list_push_back(&l->blocked_workers, &w->blocked_node);
	w->blocked_us = l->now_us;
	jsl_queue__peer_refresh(l, w);
}

void jsl_queue__peer_unblock(struct jsl_queue_leader *l, struct jsl_queue_peer *w)
{
	jsl_list_remove(&w->blocked_node);
	jsl_queue__peer_refresh(l, w);
}

void jsl_queue__peer_away(struct jsl_queue_leader *l, struct jsl_queue_peer *p)
{
	if (p->submitter_link != NULL || p->submitter_expired ||
	    jsl_queue__is_service(p) || !jsl_list_empty(&p->submitter_away_node))
		return;
	p->submitter_away_us = l->now_us;
	jsl_list_push_back(&l->submitters_away, &p->submitter_away_node);
}

/* ---- jobs ---- */

struct jsl_queue_entry *jsl_queue__entry_get(const struct jsl_queue_leader *l,
					     struct jsl_queue_id id)
{
	struct jsl_map_node *n = jsl_map_get(&l->entries, jsl_queue__key(id));

	return n != NULL ? jsl_container_of(n, struct jsl_queue_entry, by_id) : NULL;
}

struct jsl_queue_entry *jsl_queue__entry_new(struct jsl_queue_leader *l,
					     struct jsl_queue_id id,
					     struct jsl_queue_peer *owner,
					     struct jsl_queue_node submitter)
{
	struct jsl_queue_entry *e = calloc(1, sizeof(*e));

	if (e == NULL)
		return NULL;
	if (jsl_map_put(&l->entries, jsl_queue__key(id), &e->by_id) < 0) {
		free(e);
		return NULL;
	}
	e->id = id;
	e->owner = owner;
	e->submitter = submitter;
	e->state = JSL_QUEUE_JOB_ORPHANED;
	e->accepted_us = l->now_us;
	e->expire_us = UINT64_MAX;
	jsl_list_push_back(&l->orphans, &e->queue);
	jsl_list_init(&e->worker_node);
	jsl_list_init(&e->group);
	jsl_list_init(&e->watch_node);
	jsl_list_push_back(&owner->submitted, &e->owner_node);
	l->n_state[e->state]++;
	return e;
}

void jsl_queue__entry_note(struct jsl_queue_leader *l, enum jsl_queue_note_type type,
			   const struct jsl_queue_entry *e, struct jsl_queue_node node)
{
	jsl_queue__out_note(&l->out, &(struct jsl_queue_note){
					     .type = type,
					     .job = e->id,
					     .node = node,
					     .attempt = e->attempt,
					     .epoch = l->leader.epoch,
				     });
}

struct jsl_queue_try *jsl_queue__entry_find_try(struct jsl_queue_entry *e,
						struct jsl_queue_node node)
{
	for (uint32_t i = e->n_tries; i > 0; i--)
		if (jsl_queue__same_node(e->tries[i - 1].node, node))
			return &e->tries[i - 1];
	return NULL;
}

bool jsl_queue__entry_was_at(const struct jsl_queue_entry *e, uint64_t id)
{
	for (uint32_t i = 0; i < e->n_tries; i++)
		if (e->tries[i].node.id == id)
			return true;
	return false;
}

struct jsl_queue_try *jsl_queue__entry_add_try(struct jsl_queue_entry *e,
					       struct jsl_queue_node node)
{
	struct jsl_queue_try *t = jsl_queue__entry_find_try(e, node);

	if (t != NULL)
		return t;
	/* The submitter may have named this worker without its boot: complete that
	 * record. */
	t = e->n_tries > 0 ? &e->tries[e->n_tries - 1] : NULL;
	if (t == NULL || t->node.id != node.id || t->node.boot != 0) {
		if (e->n_tries == JSL_QUEUE_TRIED_MAX)
			memmove(e->tries, e->tries + 1, --e->n_tries * sizeof(*t));
		t = &e->tries[e->n_tries++];
	}
	*t = (struct jsl_queue_try){.node = node};
	return t;
}

bool jsl_queue__submitter_linked(const struct jsl_queue_entry *e)
{
	return !jsl_queue__is_abandoned(e) && e->owner->submitter_link != NULL &&
	       e->owner->node.boot == e->submitter.boot;
}

/* ---- the watch over running jobs (Q13) ---- */

static bool is_unclaimed(const struct jsl_queue_entry *e)
{
	return e->payload == NULL && !jsl_queue__is_abandoned(e);
}

bool jsl_queue__is_watched(const struct jsl_queue_entry *e)
{
	return e->state == JSL_QUEUE_JOB_RUNNING && e->worker != NULL &&
	       (e->limit_us > 0 || is_unclaimed(e));
}

/* An unclaimed job is due a while after its submitter has linked: a submitter sends all
 * its jobs at once. */
uint64_t jsl_queue__watch_due_us(const struct jsl_queue_leader *l,
				 const struct jsl_queue_entry *e)
{
	uint64_t since = e->heard_us;

	if (!JSL_RULE(Q13))
		return UINT64_MAX;
	if (e->limit_us > 0)
		since = jsl_queue__after(since, e->limit_us);
	else if (!jsl_queue__submitter_linked(e))
		since = l->now_us; /* not linked: Q3 decides */
	else
		since = e->accepted_us > e->owner->submitter_since_us
				? e->accepted_us
				: e->owner->submitter_since_us;
	if (l->stretch_us > 0)
		since = jsl_queue__after(since, (uint64_t)l->stretch_us);
	return jsl_queue__after(since, l->opts.silence_us);
}

void jsl_queue__entry_watch(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	jsl_list_remove(&e->watch_node);
	if (!jsl_queue__is_watched(e))
		return;
	jsl_list_push_back(&l->watched_jobs, &e->watch_node);
	l->watch_us = jsl_min(l->watch_us, jsl_queue__watch_due_us(l, e));
}

void jsl_queue__entry_set_limit(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
				uint64_t limit_ms)
{
	if (e->limit_us == 0 && limit_ms < UINT64_MAX / 1000)
		e->limit_us = limit_ms * 1000;
	jsl_queue__entry_watch(l, e);
}

static void set_line(struct jsl_queue_entry *e, struct jsl_queue_line *line)
{
	if (e->line != NULL)
		e->line->n_jobs--;
	e->line = line;
	if (line != NULL)
		line->n_jobs++;
}

void jsl_queue__entry_set_payload(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
				  struct jsl_blob *payload, struct jsl_queue_line *line)
{
	set_line(e, line);
	jsl_blob_ref(payload);
	l->bytes += jsl_blob_len(payload);
	l->bytes -= jsl_blob_len(e->payload);
	jsl_blob_unref(e->payload);
	e->payload = payload;
	jsl_queue__entry_watch(l, e);
}

/* ---- keys ---- */

struct jsl_queue_entry *jsl_queue__key_get(const struct jsl_queue_leader *l,
					   struct jsl_queue_id key)
{
	struct jsl_map_node *n = jsl_queue__is_zero(key) || !JSL_RULE(KEYS)
					 ? NULL
					 : jsl_map_get(&l->keys, jsl_queue__key(key));

	return n != NULL ? jsl_container_of(n, struct jsl_queue_entry, by_key) : NULL;
}

int jsl_queue__key_map(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	int r = jsl_map_put(&l->keys, jsl_queue__key(e->key), &e->by_key);

	assert(jsl_queue__has_key(e) && !e->holds_key);
	if (r == 0)
		e->holds_key = true;
	return r;
}

void jsl_queue__key_unmap(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	assert(e->n_joined == 0);
	if (e->holds_key)
		jsl_map_remove(&l->keys, &e->by_key);
	e->holds_key = false;
}

/* ---- states ---- */

void jsl_queue__delivery_reset(struct jsl_queue_entry *e)
{
	if (e->state != JSL_QUEUE_JOB_FINISHED && e->state != JSL_QUEUE_JOB_QUARANTINED &&
	    e->state != JSL_QUEUE_JOB_JOINED)
		return;
	jsl_list_remove(&e->queue);
	e->delivery = JSL_QUEUE_DELIVERY_NONE;
}

static void reset_unsent(struct jsl_queue_entry *e)
{
	if (e->delivery != JSL_QUEUE_DELIVERY_SENT)
		jsl_queue__delivery_reset(e);
}

void jsl_queue__group_delivery_reset(struct jsl_queue_entry *e)
{
	e->fetching = false;
	reset_unsent(e);
	if (e->n_joined == 0)
		return;
	jsl_list_foreach (it, &e->group)
		reset_unsent(jsl_container_of(it, struct jsl_queue_entry, group));
}

void jsl_queue__entry_unreserve(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_peer *w = e->reserved;

	if (w == NULL)
		return;
	assert(l->reserving == e && w->reserved == e);
	l->reserving = NULL;
	w->reserved = NULL;
	e->reserved = NULL;
	jsl_queue__peer_refresh(l, w);
}

void jsl_queue__entry_detach(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	struct jsl_queue_peer *w = e->worker;

	if (w == NULL)
		return;
	jsl_list_remove(&e->worker_node);
	jsl_list_remove(&e->watch_node);
	e->worker = NULL;
	if (e->state == JSL_QUEUE_JOB_RUNNING) {
		assert(w->used > 0);
		w->used--;
		l->service.running -= jsl_queue__is_service(e->owner);
		w->n_alone -= e->alone;
		e->alone = false;
	}
	jsl_queue__peer_refresh(l, w);
}

static void set_state(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		      enum jsl_queue_state state)
{
	assert(e->worker == NULL);
	if (state != JSL_QUEUE_JOB_WAITING)
		jsl_queue__entry_unreserve(l, e);
	jsl_queue__group_delivery_reset(e);
	jsl_list_remove(&e->queue);
	e->delivery = JSL_QUEUE_DELIVERY_NONE;
	l->n_state[e->state]--;
	l->n_state[state]++;
	e->state = state;
}

void jsl_queue__entry_hold(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (e->payload != NULL) {
		set_state(l, e, JSL_QUEUE_JOB_RECOVERING);
		jsl_list_push_back(&l->recovering_jobs, &e->queue);
		return;
	}
	set_state(l, e, JSL_QUEUE_JOB_ORPHANED);
	e->orphan_us = l->now_us;
	jsl_list_push_back(&l->orphans, &e->queue);
}

void jsl_queue__entry_enqueue(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			      bool front)
{
	/* A job of the service has had its turn (Q14). */
	bool is_retry = e->inherited || e->attempt > 0 || jsl_queue__is_service(e->owner);
	struct jsl_list *list = jsl_queue__is_suspect(e) ? &l->suspects
				: is_retry		 ? &e->line->retries
							 : &e->line->new_jobs;

	assert(e->payload != NULL);
	set_state(l, e, JSL_QUEUE_JOB_WAITING);
	if (list != &l->suspects)
		jsl_queue__entry_unreserve(l, e);
	e->place = front ? --l->first_place : ++l->last_place;
	if (front)
		jsl_list_push_front(list, &e->queue);
	else
		jsl_list_push_back(list, &e->queue);
}

void jsl_queue__entry_attach(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			     struct jsl_queue_peer *w, bool finished)
{
	if (e->worker != NULL)
		jsl_queue__entry_detach(l, e);
	set_state(l, e, finished ? JSL_QUEUE_JOB_FINISHED : JSL_QUEUE_JOB_RUNNING);
	e->worker = w;
	jsl_list_push_back(&w->jobs, &e->worker_node);
	jsl_queue__entry_add_try(e, w->node)->lost = false;
	if (!finished) {
		w->used++;
		l->service.running += jsl_queue__is_service(e->owner);
		e->alone = jsl_queue__is_suspect(e);
		w->n_alone += e->alone;
		e->heard_us = l->now_us;
		jsl_queue__entry_watch(l, e);
	}
	jsl_queue__peer_refresh(l, w);
}

void jsl_queue__entry_set_quarantined(struct jsl_queue_leader *l,
				      struct jsl_queue_entry *e)
{
	jsl_queue__entry_detach(l, e);
	set_state(l, e, JSL_QUEUE_JOB_QUARANTINED);
}

void jsl_queue__entry_join(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
			   struct jsl_queue_entry *p)
{
	assert(e->payload != NULL && e->n_joined == 0 && !e->holds_key && p->holds_key);
	set_state(l, e, JSL_QUEUE_JOB_JOINED);
	e->primary = p;
	jsl_list_push_back(&p->group, &e->group);
	p->n_joined++;
}

static void unjoin(struct jsl_queue_leader *l, struct jsl_queue_entry *e,
		   enum jsl_queue_state state)
{
	assert(e->state == JSL_QUEUE_JOB_JOINED);
	jsl_list_remove(&e->group);
	e->primary->n_joined--;
	e->primary = NULL;
	set_state(l, e, state);
}

void jsl_queue__entry_unjoin(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	unjoin(l, e, JSL_QUEUE_JOB_RECOVERING);
	jsl_list_push_back(&l->recovering_jobs, &e->queue);
}

void jsl_queue__entry_unjoin_sent(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	assert(e->delivery == JSL_QUEUE_DELIVERY_SENT);
	unjoin(l, e, JSL_QUEUE_JOB_FINISHED);
	e->delivery = JSL_QUEUE_DELIVERY_SENT;
}

void jsl_queue__entry_free(struct jsl_queue_leader *l, struct jsl_queue_entry *e)
{
	if (e->primary != NULL)
		e->primary->n_joined--;
	jsl_list_remove(&e->group);
	jsl_queue__key_unmap(l, e);
	jsl_queue__entry_unreserve(l, e);
	jsl_queue__entry_detach(l, e);
	l->n_state[e->state]--;
	set_line(e, NULL);
	l->bytes -= jsl_blob_len(e->payload);
	jsl_blob_unref(e->payload);
	jsl_list_remove(&e->queue);
	jsl_list_remove(&e->owner_node);
	jsl_map_remove(&l->entries, &e->by_id);
	free(e);
}
