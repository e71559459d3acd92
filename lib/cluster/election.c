/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Election inside a node: steps the core, then applies its update. The order matters:
 * save the record, send the messages, then change the queue and the links.
 */

#include <errno.h>
#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/rule.h"
#include "cluster/cluster_int.h"
#include "election/election_int.h"
#include "gossip/gossip_int.h"
#include "queue/queue_int.h"

/* ---- observers ---- */

/*
 * Messages of the leader to observers, the nodes without a vote. Configured observers
 * (gateways, which answer users) get every heartbeat, if they are few. Others may
 * number thousands, and the leader's work must not grow with them. So a heartbeat goes to
 * at most JSL_CLUSTER_BEAT_MAX of those: they take turns, and the lease in the message is
 * longer accordingly. A change of leader goes to all of them at once.
 */

static bool is_observer(const struct jsl_cluster *c, const struct jsl_gossip_entry *it)
{
	return it->id != c->self.id && jsl_cluster__is_live(it) &&
	       !jsl_cluster__is_voter(c, it->id);
}

static bool gets_every_beat(const struct jsl_cluster *c, uint64_t id)
{
	return c->n_peers <= c->voters.n + JSL_CLUSTER_BEAT_MAX &&
	       jsl_cluster__is_configured(c, id);
}

static uint64_t count_in_turn(const struct jsl_cluster *c)
{
	const struct jsl_gossip_entry *it;
	uint64_t n = 0;

	for (it = jsl_gossip_next(c->gossip, 0); it != NULL;
	     it = jsl_gossip_next(c->gossip, it->id))
		n += is_observer(c, it) && !gets_every_beat(c, it->id);
	return n;
}

/* Heartbeats from one turn of an observer to its next. */
static uint64_t beats_per_turn(const struct jsl_cluster *c,
			       const struct jsl_election_message *m)
{
	uint64_t turns =
		(count_in_turn(c) + JSL_CLUSTER_BEAT_MAX - 1) / JSL_CLUSTER_BEAT_MAX;
	uint64_t most = JSL_CLUSTER_OBSERVE_MAX_US / (m->lease_us + 1);

	if (turns > most)
		turns = most;
	return m->kind == JSL_ELECTION_HEARTBEAT && m->seq > 1 && turns > 1 ? turns : 1;
}

static void tell_observers(struct jsl_cluster *c, const struct jsl_election_message *m)
{
	struct jsl_election_message in_turn = *m;
	uint64_t turns = beats_per_turn(c, m), i = 0;
	const struct jsl_gossip_entry *it;

	in_turn.lease_us *= turns;
	for (it = jsl_gossip_next(c->gossip, 0); it != NULL;
	     it = jsl_gossip_next(c->gossip, it->id)) {
		if (!is_observer(c, it))
			continue;
		if (gets_every_beat(c, it->id))
			c->io->send_election(c->arg, &it->addr, m);
		else if (i++ % turns == m->seq % turns)
			c->io->send_election(c->arg, &it->addr, &in_turn);
	}
}

/*
 * Observers without a leader ask the voters for it, and hundreds of them would keep these
 * from electing one. The next leader tells all that it knows anyway. So all together ask
 * about as often as ASKERS_MAX would.
 */
static bool holds_question(struct jsl_cluster *c, const struct jsl_election_message *m)
{
	enum { ASKERS_MAX = 16 };
	uint64_t live;

	if (c->voter || m->kind != JSL_ELECTION_LOOK)
		return false;
	live = jsl_gossip__n_live(c->gossip);
	return live > ASKERS_MAX && jsl_rng_below(&c->rng, live) >= ASKERS_MAX;
}

/* ---- applying an update ---- */

static void send_messages(struct jsl_cluster *c, const struct jsl_election_update *up)
{
	for (size_t i = 0; i < up->n_messages; i++) {
		const struct jsl_election_message *m = &up->messages[i];
		struct jsl_addr addr;

		if (m->to == JSL_ELECTION_TO_OBSERVERS)
			tell_observers(c, m);
		else if (!holds_question(c, m) && jsl_cluster__find_addr(c, m->to, &addr))
			c->io->send_election(c->arg, &addr, m);
	}
}

/* R11: the worker obeys no epoch below the highest one that this node has promised or
 * heard of. A voter's worker obeys none above the durably promised one either (I3). */
static void raise_floor(struct jsl_cluster *c, uint64_t promised)
{
	struct jsl_election_leader floor = jsl_election_floor(c->election);
	struct jsl_queue_event ev = {
		.type = JSL_QUEUE_EV_EPOCH, .leader = floor, .promised = promised};

	if (c->worker == NULL ||
	    (floor.epoch <= c->floor.epoch && promised <= c->promised))
		return;
	c->floor = floor;
	c->promised = promised;
	(void)jsl_cluster__step_worker(c, &ev);
	if (c->voter) /* it may have become one since the last promise */
		jsl_queue_worker__set_voter(c->worker, true);
}

static void start_leading(struct jsl_cluster *c)
{
	struct jsl_queue_event ev = {.type = JSL_QUEUE_EV_LEAD, .leader = c->leader};
	int r;

	if (!c->leading)
		jsl_cluster__report_members(c);
	r = jsl_cluster__step_leader(c, &ev);
	assert(r != -EINVAL); /* the queue would refuse every link of this leadership */
	(void)r;
	jsl_cluster__journal_lead(c, true);
	if (c->leading)
		return; /* the leader raised its epoch (R10): it is still the same */
	c->leading = true;
	jsl_cluster__disconnect_leader(c, false);
	jsl_cluster__local_connect(c, true);
}

void jsl_cluster__stop_leading(struct jsl_cluster *c)
{
	struct jsl_queue_event ev = {.type = JSL_QUEUE_EV_RESIGN};

	if (!c->leading)
		return;
	c->leading = false;
	jsl_cluster__local_connect(c, false);
	(void)jsl_cluster__step_leader(c, &ev);
	jsl_cluster__journal_lead(c, false);
	jsl_cluster__close_incoming(c);
}

static void apply_leader(struct jsl_cluster *c, const struct jsl_election_update *up)
{
	enum jsl_election_role role = c->role;
	struct jsl_election_leader leader = c->leader;

	c->role = up->role;
	c->leader = up->leader;
	if (up->role == JSL_ELECTION_LEADING)
		start_leading(c);
	else
		jsl_cluster__stop_leading(c);
	jsl_cluster__journal_watch(c);
	if (role != up->role)
		c->io->role(c->arg, role, up->role);
	if (!jsl_cluster__is_same_leader(leader, up->leader))
		c->io->leader(c->arg, up->leader);
	jsl_cluster__connect_leader(c);
}

static void apply_changes(struct jsl_cluster *c, const struct jsl_election_update *up)
{
	/* up->role_changed is not enough: when saving failed, the second update does not
	 * repeat the changes of the first. */
	if (up->role != c->role || up->leader.epoch != c->leader.epoch ||
	    up->leader.id != c->leader.id)
		apply_leader(c, up);
	if (up->overdue)
		jsl_cluster__check_leader(c);
	if (up->alarm != JSL_ELECTION_ALARM_NONE)
		c->io->alarm(c->arg, up->alarm, up->alarm_id);
}

/* The rest, once the record of @up is durable, or if it cannot be saved. Returns what
 * that step returned. */
static int finish(struct jsl_cluster *c, struct jsl_election_update *up, bool saved)
{
	struct jsl_election_event failed = {.type = JSL_ELECTION_EV_PERSIST_FAILED,
					    .now_us = c->now_us};
	uint64_t promised = c->promised;
	int refused = up->refused;

	if (saved) {
		promised = up->record->promised_epoch;
	} else if (up->persist) {
		/* This voter promises no epoch any more, so its worker cannot obey a
		 * later leader (I3). It offers no slots: the jobs go to other workers. */
		c->slots = 0;
		(void)jsl_election_step(c->election, &failed, up);
	}
	send_messages(c, up);
	raise_floor(c, promised);
	if (saved)
		jsl_cluster__journal_promise(c, up->record);
	apply_changes(c, up);
	return refused;
}

int jsl_cluster__apply_election(struct jsl_cluster *c, struct jsl_election_update *up)
{
	int r = up->persist ? c->io->persist(c->arg, up->record) : 0;

	if (r <= 0 || !JSL_RULE(L10))
		return finish(c, up, up->persist && r >= 0);
	c->saving = true;
	c->saved = *up;
	return up->refused;
}

/* ---- while the record is being saved ---- */

/*
 * The election waits meanwhile, and everything else goes on (L10). Its proofs allow that,
 * because any process may pause. Each action of a leader tests its lease all the same
 * (R4). Heartbeats and acks go on as far as the durable record covers them (R18).
 */

/* Returns false if @ev has to wait. */
static bool keep_lease(struct jsl_cluster *c, const struct jsl_election_event *ev)
{
	struct jsl_election_update up;

	if ((ev->type != JSL_ELECTION_EV_TIMER && ev->type != JSL_ELECTION_EV_RECEIVE) ||
	    !jsl_election__step_unsaved(c->election, c->now_us, ev->message, &up))
		return false;
	c->saved.role = up.role;
	c->saved.leader = up.leader;
	send_messages(c, &up);
	apply_changes(c, &up);
	return true;
}

/* Keeps @ev until the record is saved. Returns 0 or -EAGAIN. */
static int defer(struct jsl_cluster *c, const struct jsl_election_event *ev)
{
	struct jsl_cluster_waiting *w;

	if (ev->type == JSL_ELECTION_EV_TRANSFER)
		return -EAGAIN;
	if (ev->type == JSL_ELECTION_EV_TIMER ||
	    (ev->message != NULL && c->n_waiting >= JSL_CLUSTER_WAITING_MAX))
		return 0; /* messages may get lost anyway */
	/* Room for all of them would cost page faults in the middle of an election. */
	w = reallocarray(c->waiting, c->n_waiting + 1, sizeof(*w));
	if (w == NULL)
		return 0;
	c->waiting = w;
	w += c->n_waiting++;
	w->event = *ev;
	if (ev->message != NULL)
		w->message = *ev->message;
	return 0;
}

int jsl_cluster__step_election(struct jsl_cluster *c, const struct jsl_election_event *ev)
{
	struct jsl_election_event now = *ev;
	const struct jsl_voter_list *newer;
	struct jsl_election_update up;
	int r;

	if (c->saving)
		return keep_lease(c, ev) ? 0 : defer(c, ev);
	now.now_us = c->now_us;
	r = jsl_election_step(c->election, &now, &up);
	if (r < 0)
		return r;
	newer = jsl_election__newer(c->election);
	if (newer != NULL && c->committed.n == 0) { /* adopted at the end of this step */
		c->committed = *newer;
		c->hearsay = true;
	}
	return jsl_cluster__apply_election(c, &up);
}

uint64_t jsl_cluster__election_deadline(const struct jsl_cluster *c)
{
	return c->saving ? jsl_election__deadline_unsaved(c->election, c->now_us)
			 : jsl_election_deadline(c->election);
}

void jsl_cluster__record_saved(struct jsl_cluster *c, int err)
{
	struct jsl_cluster_waiting *w = c->waiting;
	size_t n = c->n_waiting;

	if (!c->saving)
		return;
	c->saving = false;
	(void)finish(c, &c->saved, err == 0);
	c->waiting = NULL;
	c->n_waiting = 0;
	for (size_t i = 0; i < n; i++) { /* some may have to wait again */
		if (w[i].event.message != NULL)
			w[i].event.message = &w[i].message;
		(void)jsl_cluster__step_election(c, &w[i].event);
	}
	free(w);
}

/* ---- R18: the other cores follow the pace of the election ---- */

uint64_t jsl_cluster_stretch(const struct jsl_cluster *c)
{
	return c->election->pace.stretch;
}

void jsl_cluster__pace_advance(struct jsl_cluster *c)
{
	uint64_t stretch = jsl_cluster_stretch(c);

	if (stretch == c->stretch)
		return;
	c->stretch = stretch;
	c->silence_us = jsl_election__lease(c->election);
	jsl_gossip__set_stretch(c->gossip, stretch);
	jsl_queue_leader__set_resume(c->queue_leader, c->resume_us * stretch);
}

/* A node may be far from a leader whose voters are close. So the limit also grows with
 * the failed tries, and with the time that the last connect took. */
uint64_t jsl_cluster__connect_us(const struct jsl_cluster *c, uint64_t retry_us)
{
	enum { PER_RETRY = 4 };

	if (!jsl_election__adapts(c->election))
		return JSL_CLUSTER_CONNECT_US;
	return JSL_CLUSTER_CONNECT_US * (c->stretch + c->connect_waits) +
	       PER_RETRY * retry_us;
}
