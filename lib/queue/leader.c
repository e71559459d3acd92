/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The leader's part of the queue. A step takes one event and returns the messages to
 * send. The leader keeps nothing that submitters and workers could not tell it again, and
 * it sends nothing outside its lease (R4).
 *
 * A node is (id, boot); a higher boot replaces the lower one. Invariant: worker_link and
 * submitter_link of a peer are up and belong to its present boot. Messages on any other
 * link are ignored (Q5).
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/sized.h"
#include "base/util.h"
#include "queue/leader_int.h"

/* ---- leadership, links, gossip ---- */

static int lead(struct jsl_queue_leader *l, struct jsl_election_leader leader)
{
	struct jsl_list *it;

	if (leader.id != l->opts.self.id || leader.epoch <= l->leader.epoch)
		return leader.id == l->opts.self.id && leader.epoch == l->leader.epoch &&
				       l->leading
			       ? 0
			       : -EINVAL;
	l->leader = leader;
	if (!l->leading) {
		l->leading = true;
		l->window_us = l->now_us;
		l->window_done = 0;
		l->rate_millihz = 0;
		return 0;
	}
	/* R10: the epoch is higher; workers that refused a job may accept it now. */
	while ((it = jsl_list_first(&l->blocked_workers)) != NULL)
		jsl_queue__peer_unblock(
			l, jsl_container_of(it, struct jsl_queue_peer, blocked_node));
	return 0;
}

/* The node has restarted: its earlier process is dead, even if a link is up (Q6). */
static void note_boot(struct jsl_queue_leader *l, struct jsl_queue_peer *p, uint64_t boot)
{
	if (boot <= p->node.boot)
		return;
	if (p->node.boot != 0) {
		jsl_queue__unlink_worker(l, p);
		jsl_queue__unlink_submitter(p);
		jsl_queue__worker_gone(l, p, JSL_QUEUE_GONE_DIED);
	}
	p->node.boot = boot;
	p->member = 0;
	p->member_is_worker = false;
	p->reported = false;
	p->submitter_expired = false;
	p->slots = 0;
	jsl_list_remove(&p->worker_away_node);
	jsl_list_remove(&p->submitter_away_node);
	jsl_queue__submitter_gone(l, p, boot);
	if (!jsl_list_empty(&p->submitted))
		jsl_queue__peer_away(l, p);
	jsl_queue__peer_refresh(l, p);
}

static int link_up(struct jsl_queue_leader *l, const struct jsl_queue_event *ev)
{
	struct jsl_queue_peer *p;
	struct jsl_queue_link *k;

	if (!l->leading)
		return -ESTALE;
	if (ev->node.id == 0 || ev->node.boot == 0 || !(ev->worker || ev->submitter) ||
	    jsl_map_get(&l->links, jsl_key_u64(ev->link)) != NULL)
		return -EINVAL;
	p = jsl_queue__peer_make(l, ev->node.id);
	if (p == NULL)
		return -ENOMEM;
	if (ev->node.boot < p->node.boot)
		return -EPROTO; /* a newer process of this node is known */
	k = calloc(1, sizeof(*k));
	if (k == NULL)
		return -ENOMEM;
	if (jsl_map_put(&l->links, jsl_key_u64(ev->link), &k->by_link) < 0) {
		free(k);
		return -ENOMEM;
	}
	k->peer = p;
	k->link = ev->link;
	k->serial = ++l->n_links;
	k->worker = ev->worker;
	k->submitter = ev->submitter;
	note_boot(l, p, ev->node.boot);
	if (jsl_queue__peer_is_gone(p))
		jsl_queue__worker_revived(l, p);
	/* A link is newer evidence than gossip, and it is kept after this leadership. */
	p->member = JSL_QUEUE_MEMBER_ALIVE;
	p->member_is_worker = p->member_is_worker || k->worker;
	if (k->worker)
		jsl_queue__worker_up(l, k, ev->features);
	if (k->submitter)
		jsl_queue__submitter_up(l, k);
	return 0;
}

static void link_down(struct jsl_queue_leader *l, uint64_t link, bool clean)
{
	struct jsl_map_node *n = jsl_map_get(&l->links, jsl_key_u64(link));
	struct jsl_queue_link *k;
	struct jsl_queue_peer *p;

	if (n == NULL)
		return;
	k = jsl_container_of(n, struct jsl_queue_link, by_link);
	p = k->peer;
	if (p->worker_link == k)
		jsl_queue__worker_down(l, p, clean);
	if (p->submitter_link == k) {
		jsl_queue__unlink_submitter(p);
		if (clean || jsl_queue__peer_is_gone(p))
			jsl_queue__submitter_gone(l, p, UINT64_MAX);
		else
			jsl_queue__peer_away(l, p);
	}
	jsl_map_remove(&l->links, n);
	free(k);
}

static int member(struct jsl_queue_leader *l, const struct jsl_queue_event *ev)
{
	struct jsl_queue_peer *p;
	bool revived;

	if (ev->node.id == 0 || ev->member < JSL_QUEUE_MEMBER_ALIVE ||
	    ev->member > JSL_QUEUE_MEMBER_LEFT)
		return -EINVAL;
	p = jsl_queue__peer_make(l, ev->node.id);
	if (p == NULL)
		return -ENOMEM;
	if (ev->node.boot != 0 && ev->node.boot < p->node.boot)
		return 0; /* about an earlier process */
	note_boot(l, p, ev->node.boot);
	revived = p->member == JSL_QUEUE_MEMBER_FAILED &&
		  ev->member == JSL_QUEUE_MEMBER_ALIVE;
	p->member = ev->member;
	p->member_is_worker = ev->worker;
	jsl_queue__peer_refresh(l, p);
	if (revived)
		jsl_queue__worker_revived(l, p);
	/* A worker that left may still finish jobs: the end of its link decides. */
	if (p->member == JSL_QUEUE_MEMBER_FAILED)
		jsl_queue__worker_gone(l, p, JSL_QUEUE_GONE_DIED);
	else if (p->member == JSL_QUEUE_MEMBER_LEFT && p->worker_link == NULL)
		jsl_queue__worker_gone(l, p, JSL_QUEUE_GONE_CLEAN);
	/* A linked submitter gets its results, whatever gossip says. */
	if (jsl_queue__peer_is_gone(p) && p->submitter_link == NULL)
		jsl_queue__submitter_gone(l, p, UINT64_MAX);
	return 0;
}

/* ---- messages ---- */

static int from_submitter(struct jsl_queue_leader *l, struct jsl_queue_link *k,
			  const struct jsl_queue_message *m)
{
	if (!k->submitter)
		return -EPROTO;
	if (k->peer->submitter_link != k)
		return 0; /* a newer link has replaced this one */
	if (m->kind == JSL_QUEUE_SUBMIT)
		return jsl_queue__leader_submit(l, k->peer, m);
	jsl_queue__leader_drop(l, k->peer, m);
	return 0;
}

static int from_worker(struct jsl_queue_leader *l, struct jsl_queue_link *k,
		       const struct jsl_queue_message *m)
{
	if (!k->worker)
		return -EPROTO;
	if (k->peer->worker_link != k)
		return 0;
	return jsl_queue__leader_worker_message(l, k, m);
}

static int receive(struct jsl_queue_leader *l, const struct jsl_queue_message *m)
{
	struct jsl_map_node *n;
	struct jsl_queue_link *k;

	if (m == NULL)
		return -EINVAL;
	if (!l->acting) /* no answer is allowed; the sender repeats it later */
		return -ESTALE;
	n = jsl_map_get(&l->links, jsl_key_u64(m->link));
	if (n == NULL)
		return 0;
	if (jsl_queue__out_reserve(&l->out, JSL_QUEUE_DIRECT) < 0)
		return -ENOMEM;
	k = jsl_container_of(n, struct jsl_queue_link, by_link);
	switch (m->kind) {
	case JSL_QUEUE_SUBMIT:
	case JSL_QUEUE_DELIVERED:
	case JSL_QUEUE_CANCEL: return from_submitter(l, k, m);
	case JSL_QUEUE_INVENTORY:
	case JSL_QUEUE_RUNNING:
	case JSL_QUEUE_PROGRESS:
	case JSL_QUEUE_HANDBACK:
	case JSL_QUEUE_SLOTS:
	case JSL_QUEUE_RESULT:
	case JSL_QUEUE_REFUSED: return from_worker(l, k, m);
	default: return -EPROTO;
	}
}

/* ---- time ---- */

static void peer_timers(struct jsl_queue_leader *l)
{
	struct jsl_queue_peer *p;
	struct jsl_list *it;

	while ((it = jsl_list_first(&l->workers_away)) != NULL) {
		p = jsl_container_of(it, struct jsl_queue_peer, worker_away_node);
		if (l->now_us < jsl_queue__after(p->worker_away_us, l->opts.resume_us))
			break;
		jsl_queue__worker_gone(l, p, JSL_QUEUE_GONE_SILENT);
	}
	while ((it = jsl_list_first(&l->submitters_away)) != NULL) {
		p = jsl_container_of(it, struct jsl_queue_peer, submitter_away_node);
		if (l->now_us < jsl_queue__after(p->submitter_away_us, l->opts.resume_us))
			break;
		jsl_queue__submitter_expired(l, p);
	}
	while ((it = jsl_list_first(&l->blocked_workers)) != NULL) {
		p = jsl_container_of(it, struct jsl_queue_peer, blocked_node);
		if (l->now_us <
		    jsl_queue__after(p->blocked_us, l->opts.inventory_wait_us))
			break;
		jsl_queue__peer_unblock(l, p);
	}
}

/* When the first of a list is due; UINT64_MAX if empty. Lists are in the order of time.
 */
#define FIRST_DUE(head, type, list, since, wait)                                     \
	(jsl_list_empty(head)                                                        \
		 ? UINT64_MAX                                                        \
		 : jsl_queue__after(                                                 \
			   jsl_container_of((head)->next, struct type, list)->since, \
			   wait))

uint64_t jsl_queue_leader_deadline(const struct jsl_queue_leader *l)
{
	const uint64_t resume = l->opts.resume_us, wait = l->opts.inventory_wait_us;
	const uint64_t due[] = {
		FIRST_DUE(&l->workers_away, jsl_queue_peer, worker_away_node,
			  worker_away_us, resume),
		FIRST_DUE(&l->submitters_away, jsl_queue_peer, submitter_away_node,
			  submitter_away_us, resume),
		FIRST_DUE(&l->blocked_workers, jsl_queue_peer, blocked_node, blocked_us,
			  wait),
		FIRST_DUE(&l->orphans, jsl_queue_entry, queue, orphan_us, resume),
	};
	uint64_t t = jsl_queue__out_deadline(&l->out);

	if (!l->leading)
		return UINT64_MAX;
	for (size_t i = 0; i < JSL_COUNT(due); i++)
		t = jsl_min(t, due[i]);
	if (l->acting)
		t = jsl_min(t, l->watch_us);
	if (jsl_queue__is_recovering(l) && l->acting)
		t = jsl_min(t, l->probe_us);
	return t;
}

/* ---- steps ---- */

static void peer_clear(struct jsl_queue_leader *l, struct jsl_queue_peer *p)
{
	p->worker_link = p->submitter_link = NULL;
	p->ready = p->reported = p->submitter_expired = false;
	p->slots = 0;
	jsl_list_remove(&p->worker_away_node);
	jsl_list_remove(&p->submitter_away_node);
	jsl_list_remove(&p->blocked_node);
	jsl_queue__peer_refresh(l, p);
}

static void clear(struct jsl_queue_leader *l, bool all)
{
	struct jsl_map_node *n, *next;

	jsl_map_foreach (it, &l->entries) {
		struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, by_id);

		jsl_list_remove(&e->group);
		e->primary = NULL;
		e->n_joined = 0;
	}
	while ((n = jsl_map_next(&l->entries, NULL)) != NULL)
		jsl_queue__entry_free(l,
				      jsl_container_of(n, struct jsl_queue_entry, by_id));
	while ((n = jsl_map_next(&l->links, NULL)) != NULL) {
		jsl_map_remove(&l->links, n);
		free(jsl_container_of(n, struct jsl_queue_link, by_link));
	}
	for (n = jsl_map_next(&l->peers, NULL); n != NULL; n = next) {
		struct jsl_queue_peer *p =
			jsl_container_of(n, struct jsl_queue_peer, by_id);

		next = jsl_map_next(&l->peers, n);
		peer_clear(l, p);
		if (!all && p->member == JSL_QUEUE_MEMBER_ALIVE)
			continue;
		p->member = 0;
		jsl_queue__peer_refresh(l, p);
		jsl_map_remove(&l->peers, n);
		free(p);
	}
}

static int dispatch(struct jsl_queue_leader *l, const struct jsl_queue_event *ev)
{
	switch (ev->type) {
	case JSL_QUEUE_EV_TIMER: return 0;
	case JSL_QUEUE_EV_LINK_UP: return link_up(l, ev);
	case JSL_QUEUE_EV_LINK_DOWN: link_down(l, ev->link, ev->clean); return 0;
	case JSL_QUEUE_EV_MESSAGE: return receive(l, ev->message);
	case JSL_QUEUE_EV_LEAD: return lead(l, ev->leader);
	case JSL_QUEUE_EV_RESIGN:
		l->leading = false;
		l->acting = false;
		clear(l, false);
		return 0;
	case JSL_QUEUE_EV_MEMBER: return member(l, ev);
	default: return -EINVAL;
	}
}

/* Work that is due in any state. Jobs of lost workers are requeued before others start.
 */
static void follow_up(struct jsl_queue_leader *l)
{
	if (!l->leading)
		return;
	peer_timers(l);
	jsl_queue__drop_orphans(l);
	jsl_queue__release_recovering(l);
	if (!l->acting) {
		l->out.starved = true; /* the lease may be renewed: look again soon */
		return;
	}
	jsl_queue__probe(l);
	jsl_queue__sweep_watched(l);
	jsl_queue__deliver_due(l);
	jsl_queue__assign(l);
	jsl_queue__lines_sweep(l);
}

/* ---- invariants ---- */

static void check_joined(const struct jsl_queue_entry *e, bool linked)
{
	const struct jsl_queue_entry *run = e->primary;
	bool ready = run->state == JSL_QUEUE_JOB_QUARANTINED ||
		     (run->state == JSL_QUEUE_JOB_FINISHED && run->worker->ready);

	assert(e->payload != NULL && e->worker == NULL && e->n_joined == 0);
	assert(run->holds_key && jsl_queue__has_key(e) &&
	       memcmp(&e->key, &run->key, sizeof(e->key)) == 0);
	assert(jsl_queue__match(run, e->payload, e->tag) == JSL_QUEUE_MATCH_SAME);
	assert(!linked || !ready || run->fetching ||
	       e->delivery != JSL_QUEUE_DELIVERY_NONE);
	assert(e->delivery == JSL_QUEUE_DELIVERY_NONE || ready ||
	       e->delivery == JSL_QUEUE_DELIVERY_SENT);
}

static void check_group(const struct jsl_queue_entry *e)
{
	uint32_t n = 0;

	if (e->state == JSL_QUEUE_JOB_JOINED)
		return;
	jsl_list_foreach (it, &e->group) {
		assert(jsl_container_of(it, struct jsl_queue_entry, group)->primary == e);
		n++;
	}
	assert(n == e->n_joined);
}

static void check_entry(const struct jsl_queue_leader *l, const struct jsl_queue_entry *e)
{
	bool linked = jsl_queue__submitter_linked(e);

	assert(e->owner->node.id == e->submitter.id);
	assert(e->n_tries <= JSL_QUEUE_TRIED_MAX);
	assert(e->delivery == JSL_QUEUE_DELIVERY_NONE || linked);
	assert(e->reserved == NULL ||
	       (e->state == JSL_QUEUE_JOB_WAITING && l->reserving == e));
	assert(jsl_list_empty(&e->watch_node) == !jsl_queue__is_watched(e));
	assert(jsl_list_empty(&e->watch_node) ||
	       (e->heard_us <= l->now_us && l->watch_us < UINT64_MAX));
	assert(e->n_joined == 0 || e->holds_key);
	assert(!e->holds_key ||
	       (jsl_queue__has_key(e) && e->state != JSL_QUEUE_JOB_JOINED));
	assert(!jsl_queue__is_abandoned(e) || e->n_joined > 0);
	assert(e->payload == NULL ||
	       e->tag == (jsl_queue__has_key(e)
				  ? jsl_queue__tag(e->payload, e->line->needs)
				  : 0));
	switch (e->state) {
	case JSL_QUEUE_JOB_ORPHANED:
		assert(e->worker == NULL && e->payload == NULL && e->n_joined == 0);
		break;
	case JSL_QUEUE_JOB_RECOVERING:
		assert(e->worker == NULL && e->payload != NULL &&
		       !jsl_queue__is_abandoned(e));
		break;
	case JSL_QUEUE_JOB_WAITING:
		assert(e->worker == NULL && e->payload != NULL &&
		       !jsl_queue__is_abandoned(e));
		assert(!jsl_list_empty(&e->queue) && !jsl_queue__is_deadly(l, e));
		break;
	case JSL_QUEUE_JOB_RUNNING:
		assert(e->worker != NULL && e->attempt > 0);
		assert(e->alone || !jsl_queue__is_suspect(e));
		break;
	case JSL_QUEUE_JOB_FINISHED:
		assert(e->worker != NULL || e->delivery == JSL_QUEUE_DELIVERY_SENT ||
		       !linked);
		assert(e->worker != NULL || !e->holds_key);
		assert(e->delivery == JSL_QUEUE_DELIVERY_NONE ||
		       e->delivery == JSL_QUEUE_DELIVERY_SENT || e->worker->ready);
		/* A result that can be delivered is on its way. */
		assert(e->delivery != JSL_QUEUE_DELIVERY_NONE || !linked ||
		       !e->worker->ready || e->fetching);
		break;
	case JSL_QUEUE_JOB_JOINED: check_joined(e, linked); break;
	default:
		assert(e->state == JSL_QUEUE_JOB_QUARANTINED && e->worker == NULL);
		assert(!linked || e->delivery != JSL_QUEUE_DELIVERY_NONE);
		break;
	}
}

static void check_peer(const struct jsl_queue_peer *p)
{
	uint32_t used = 0, alone = 0;

	assert(!p->ready || (p->worker_link != NULL && p->reported));
	assert(p->worker_link == NULL || p->worker_link->peer == p);
	assert(p->submitter_link == NULL || p->submitter_link->peer == p);
	assert(p->submitter_link == NULL || jsl_list_empty(&p->submitter_away_node));
	assert(p->worker_link == NULL || jsl_list_empty(&p->worker_away_node));
	assert(p->ready || jsl_list_empty(&p->free_node));
	assert(jsl_list_empty(&p->jobs) || p->worker_link != NULL ||
	       !jsl_list_empty(&p->worker_away_node));
	jsl_list_foreach (it, &p->jobs) {
		const struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, worker_node);

		assert(e->worker == p);
		used += e->state == JSL_QUEUE_JOB_RUNNING;
		alone += e->alone;
	}
	assert(used == p->used && alone == p->n_alone);
}

static size_t count(const struct jsl_list *list)
{
	size_t n = 0;

	jsl_list_foreach (it, list)
		n++;
	return n;
}

static void check_lines(const struct jsl_queue_leader *l)
{
	size_t waiting = count(&l->suspects), in_lines = 0, with_payload = 0;

	jsl_list_foreach (it, &l->lines) {
		const struct jsl_queue_line *line = jsl_queue__line_at(it);

		waiting += count(&line->retries) + count(&line->new_jobs);
		in_lines += line->n_jobs;
	}
	jsl_map_foreach (it, &l->entries)
		with_payload +=
			jsl_container_of(it, struct jsl_queue_entry, by_id)->payload !=
			NULL;
	assert(waiting == l->n_state[JSL_QUEUE_JOB_WAITING] && in_lines == with_payload);
}

void jsl_queue_leader__check(const struct jsl_queue_leader *l)
{
	size_t n = 0, silent = 0, mapped = 0;
	uint64_t bytes = 0;

	jsl_map_foreach (it, &l->entries) {
		const struct jsl_queue_entry *e =
			jsl_container_of(it, struct jsl_queue_entry, by_id);

		check_entry(l, e);
		check_group(e);
		mapped += e->holds_key;
		bytes += jsl_blob_len(e->payload);
	}
	jsl_map_foreach (it, &l->peers) {
		const struct jsl_queue_peer *p =
			jsl_container_of(it, struct jsl_queue_peer, by_id);

		check_peer(p);
		silent += p->awaited;
	}
	for (int i = 0; i < JSL_QUEUE_JOB_N_STATES; i++)
		n += l->n_state[i];
	assert(n == l->entries.count && bytes == l->bytes);
	assert(mapped == l->keys.count);
	assert(silent == l->n_awaited);
	assert(count(&l->orphans) == l->n_state[JSL_QUEUE_JOB_ORPHANED]);
	assert(count(&l->recovering_jobs) == l->n_state[JSL_QUEUE_JOB_RECOVERING]);
	check_lines(l);
	assert(l->leading || n == 0);
}

/* ---- public ---- */

static int step(struct jsl_queue_leader *l, const struct jsl_queue_event *ev,
		struct jsl_queue_update *ret_up)
{
	int r;

	if (ev->now_us < l->now_us)
		return -EINVAL;
	jsl_queue__service_charge(l, ev->now_us - l->now_us);
	l->now_us = ev->now_us;
	l->acting = (l->leading || ev->type == JSL_QUEUE_EV_LEAD) &&
		    ev->now_us < ev->act_until_us;
	jsl_queue__out_begin(&l->out, ev->now_us);
	r = dispatch(l, ev);
	if (r < 0) {
		l->out.more = l->leading; /* work of earlier steps is still due */
		return r;
	}
	follow_up(l);
	JSL_QUEUE_CHECK(jsl_queue_leader__check(l));
	jsl_queue__out_publish(&l->out, ret_up);
	return 0;
}

JSL_DEFINE_STEP(jsl_queue_leader, jsl_queue)

void jsl_queue_leader_stats(const struct jsl_queue_leader *l,
			    struct jsl_queue_leader_stats *ret_stats)
{
	struct jsl_queue_leader_stats s = {
		.waiting = l->n_state[JSL_QUEUE_JOB_ORPHANED] +
			   l->n_state[JSL_QUEUE_JOB_RECOVERING] +
			   l->n_state[JSL_QUEUE_JOB_WAITING],
		.running = l->n_state[JSL_QUEUE_JOB_RUNNING],
		.finished = l->n_state[JSL_QUEUE_JOB_FINISHED] +
			    l->n_state[JSL_QUEUE_JOB_QUARANTINED],
		.joined = l->n_state[JSL_QUEUE_JOB_JOINED],
		.bytes = l->bytes,
	};

	jsl_list_foreach (it, &l->ready_workers) {
		const struct jsl_queue_peer *w =
			jsl_container_of(it, struct jsl_queue_peer, ready_node);

		s.workers++;
		s.slots += w->slots;
	}
	*ret_stats = s;
}

int jsl_queue_leader_new(struct jsl_queue_leader **ret_l,
			 const struct jsl_queue_leader_opts *given)
{
	struct jsl_queue_leader_opts own, *opts = &own;
	struct jsl_queue_leader *l;
	int r = jsl_opts_in(opts, given);

	if (r < 0)
		return r;
	if (opts->self.id == 0 || opts->max_jobs == 0 || opts->max_bytes == 0 ||
	    opts->max_deaths == 0 || opts->inventory_wait_us == 0 ||
	    opts->resume_us == 0 || opts->silence_us == 0 ||
	    (opts->policy != JSL_QUEUE_ROUND_ROBIN &&
	     opts->policy != JSL_QUEUE_LEAST_LOADED))
		return -EINVAL;
	l = calloc(1, sizeof(*l));
	if (l == NULL)
		return -ENOMEM;
	l->opts = *opts;
	jsl_map_init(&l->entries, opts->seed);
	jsl_map_init(&l->keys, opts->seed);
	jsl_map_init(&l->peers, opts->seed);
	jsl_map_init(&l->links, opts->seed);
	jsl_list_init(&l->recovering_jobs);
	jsl_list_init(&l->orphans);
	jsl_list_init(&l->suspects);
	jsl_queue__lines_init(l);
	jsl_list_init(&l->deliveries);
	jsl_list_init(&l->ready_workers);
	jsl_list_init(&l->free_workers);
	jsl_list_init(&l->workers_away);
	jsl_list_init(&l->submitters_away);
	jsl_list_init(&l->blocked_workers);
	jsl_list_init(&l->watched_jobs);
	l->watch_us = UINT64_MAX;
	*ret_l = l;
	return 0;
}

void jsl_queue_leader_free(struct jsl_queue_leader *l)
{
	if (l == NULL)
		return;
	clear(l, true);
	jsl_queue__lines_sweep(l);
	assert(l->bytes == 0);
	jsl_map_deinit(&l->entries);
	jsl_map_deinit(&l->keys);
	jsl_map_deinit(&l->peers);
	jsl_map_deinit(&l->links);
	jsl_queue__out_deinit(&l->out);
	free(l);
}

void jsl_queue_leader__set_resume(struct jsl_queue_leader *l, uint64_t resume_us)
{
	l->stretch_us += (int64_t)(resume_us - l->opts.resume_us);
	l->opts.resume_us = resume_us;
}

void jsl_queue_leader__forget_epoch(struct jsl_queue_leader *l)
{
	assert(!l->leading);
	l->leader.epoch = 0;
}
