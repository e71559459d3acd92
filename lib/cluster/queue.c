/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The work queue inside a node: steps its leader, worker and submitter, and sends their
 * messages.
 */

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "cluster/cluster_int.h"

/* ---- the local link ---- */

/*
 * While a node leads, its own worker and submitter reach its queue leader over a local
 * link, as those of other nodes do over TCP. Messages wait in an array until the end of
 * the step, so that no core is stepped while another's update is applied.
 */

static void free_slot(struct jsl_cluster_local *slot)
{
	jsl_blob_unref(slot->message.payload);
	free((void *)slot->message.items);
}

/* Makes @m own its items and its payload. Returns -1 without memory. */
static int copy_borrowed(struct jsl_queue_message *m)
{
	struct jsl_queue_item *items = NULL;

	if (m->n_items > 0) {
		items = malloc(m->n_items * sizeof(*items));
		if (items == NULL)
			return -1;
		memcpy(items, m->items, m->n_items * sizeof(*items));
	}
	m->items = items;
	jsl_blob_ref(m->payload);
	return 0;
}

static int make_room(struct jsl_cluster *c)
{
	size_t size = c->local_size == 0 ? 64 : c->local_size * 2;
	struct jsl_cluster_local *local;

	if (c->local_len < c->local_size)
		return 0;
	local = realloc(c->local, size * sizeof(*local));
	if (local == NULL)
		return -1;
	c->local = local;
	c->local_size = size;
	return 0;
}

static void local_push(struct jsl_cluster *c, bool to_leader,
		       const struct jsl_queue_message *m)
{
	struct jsl_cluster_local slot = {.to_leader = to_leader, .message = *m};

	if (!c->local_up || c->local_broken)
		return;
	if (make_room(c) < 0 || copy_borrowed(&slot.message) < 0) {
		c->local_broken = true;
		return;
	}
	c->local[c->local_len++] = slot;
}

static void clear_local(struct jsl_cluster *c)
{
	while (c->local_head < c->local_len)
		free_slot(&c->local[c->local_head++]);
	c->local_head = c->local_len = 0;
}

static void deliver_local(struct jsl_cluster *c, const struct jsl_cluster_local *slot)
{
	struct jsl_queue_event ev = {.type = JSL_QUEUE_EV_MESSAGE,
				     .message = &slot->message};
	int r = slot->to_leader ? jsl_cluster__step_leader(c, &ev)
				: jsl_cluster__receive_from_leader(c, &slot->message);

	if (r < 0)
		c->local_broken = true;
}

void jsl_cluster__local_deliver(struct jsl_cluster *c)
{
	while (c->local_head < c->local_len && !c->local_broken) {
		struct jsl_cluster_local slot = c->local[c->local_head++];

		deliver_local(c, &slot);
		free_slot(&slot);
	}
	clear_local(c);
	if (c->local_broken) {
		jsl_cluster__local_connect(c, false);
		jsl_cluster__local_connect(c, c->leading);
	}
}

/* Opens or closes the local link, at both ends. */
void jsl_cluster__local_connect(struct jsl_cluster *c, bool up)
{
	struct jsl_queue_event ev = {
		.type = up ? JSL_QUEUE_EV_LINK_UP : JSL_QUEUE_EV_LINK_DOWN,
		.link = JSL_CLUSTER_LINK_LOCAL,
		.node = c->self,
		.worker = c->worker != NULL,
		.submitter = true,
		.features = c->meta.features,
		.leader = c->leader,
	};

	if (c->local_up == up)
		return;
	clear_local(c);
	c->local_up = up;
	c->local_broken = false;
	if (jsl_cluster__step_leader(c, &ev) < 0 ||
	    (c->worker != NULL && jsl_cluster__step_worker(c, &ev) < 0) ||
	    jsl_cluster__step_submitter(c, &ev) < 0)
		c->local_broken = up; /* tried again at the end of the next step */
}

void jsl_cluster__local_deinit(struct jsl_cluster *c)
{
	clear_local(c);
	free(c->local);
}

/* ---- steps ---- */

static void send(struct jsl_cluster *c, bool to_leader, const struct jsl_queue_message *m)
{
	if (m->link == JSL_CLUSTER_LINK_LOCAL)
		local_push(c, to_leader, m);
	else if (m->link == c->session.link)
		jsl_cluster__service_report(
			c, (struct jsl_service_event){.type = JSL_SERVICE_QUEUE,
						      .message = m});
	else
		c->io->send_queue(c->arg, m);
}

/* Q15: only gossip can tell why a job with needs has expired. */
static void report_result(struct jsl_cluster *c, struct jsl_queue_message end)
{
	if (end.outcome == JSL_QUEUE_EXPIRED && end.tag != 0 &&
	    (c->uplink.ignores_needs || !jsl_cluster_has_worker(c, end.tag)))
		end.reason = JSL_QUEUE_NO_WORKER;
	c->io->result(c->arg, &end);
}

static void apply(struct jsl_cluster *c, bool to_leader,
		  const struct jsl_queue_update *up)
{
	for (size_t i = 0; i < up->n_notes; i++)
		c->io->note(c->arg, &up->notes[i]);
	for (size_t i = 0; i < up->n_messages; i++)
		send(c, to_leader, &up->messages[i]);
	for (size_t i = 0; i < up->n_stops; i++)
		c->io->stop(c->arg, up->stops[i]);
	for (size_t i = 0; i < up->n_starts; i++)
		c->io->start(c->arg, &up->starts[i]);
	for (size_t i = 0; i < up->n_probes && c->n_probes < JSL_CLUSTER_PROBES_MAX; i++)
		c->probes[c->n_probes++] = up->probes[i];
	for (size_t i = 0; i < up->n_progress; i++)
		c->io->progress(c->arg, &up->progress[i]);
	for (size_t i = 0; i < up->n_results; i++)
		report_result(c, up->results[i]);
}

/* Outside its lease the queue's leader gives no orders (R4). */
int jsl_cluster__step_leader(struct jsl_cluster *c, struct jsl_queue_event *ev)
{
	struct jsl_queue_update up;
	int r;

	ev->now_us = c->now_us;
	ev->act_until_us = jsl_election_lease_end(c->election);
	r = jsl_queue_leader_step(c->queue_leader, ev, &up);
	if (r < 0)
		return r;
	apply(c, false, &up);
	return 0;
}

int jsl_cluster__step_worker(struct jsl_cluster *c, struct jsl_queue_event *ev)
{
	struct jsl_queue_update up;
	int r;

	ev->now_us = c->now_us;
	r = jsl_queue_worker_step(c->worker, ev, &up);
	if (r < 0)
		return r;
	apply(c, true, &up);
	return 0;
}

int jsl_cluster__step_submitter(struct jsl_cluster *c, struct jsl_queue_event *ev)
{
	struct jsl_queue_update up;
	int r;

	ev->now_us = c->now_us;
	r = jsl_queue_submitter_step(c->submitter, ev, &up);
	if (r < 0)
		return r;
	apply(c, true, &up);
	return 0;
}

/* Passes a message from the leader to the submitter or to the worker. */
int jsl_cluster__receive_from_leader(struct jsl_cluster *c,
				     const struct jsl_queue_message *m)
{
	struct jsl_queue_event ev = {.type = JSL_QUEUE_EV_MESSAGE, .message = m};

	switch (m->kind) {
	case JSL_QUEUE_STARTED:
	case JSL_QUEUE_REFUSED:
	case JSL_QUEUE_PROGRESS:
	case JSL_QUEUE_RESULT: return jsl_cluster__step_submitter(c, &ev);
	case JSL_QUEUE_ASSIGN:
	case JSL_QUEUE_CANCEL:
	case JSL_QUEUE_FETCH:
	case JSL_QUEUE_FORGET:
		return c->worker != NULL ? jsl_cluster__step_worker(c, &ev) : -EPROTO;
	default: return -EPROTO;
	}
}

/*
 * Only the live workers of the lowest rank accept jobs. The leader comes after the other
 * workers (Q2), then those that back off (Q16), and then the unfit ones (Q12), so that
 * jobs end with the reason instead of waiting. A rank ignores the slots that a worker
 * offers at the moment, so all workers agree on which of them accept jobs.
 */
enum { RANK_LEADS = 1, RANK_BACKS_OFF = 2, RANK_UNFIT = 4 };

#define BACKOFF_MIN_US	    UINT64_C(10000000)
#define BACKOFF_MAX_US	    UINT64_C(60000000)
#define ATTEMPTS_PER_WORKER 8

static unsigned rank_of(bool unfit, bool backs_off, bool leads)
{
	unsigned health = unfit ? RANK_UNFIT : backs_off ? RANK_BACKS_OFF : 0;

	return health + (leads ? RANK_LEADS : 0);
}

static unsigned own_rank(const struct jsl_cluster *c)
{
	return rank_of(c->unfit, c->backoff_until_us != 0, c->leading);
}

/* Counts the other live workers whose rank is below @rank, up to @most. */
static uint32_t count_below(const struct jsl_cluster *c, unsigned rank, uint32_t most)
{
	const struct jsl_gossip_entry *it;
	uint32_t n = 0;

	for (it = jsl_gossip_next(c->gossip, 0); it != NULL && n < most;
	     it = jsl_gossip_next(c->gossip, it->id)) {
		bool leads =
			!c->leading && c->leader.epoch != 0 && it->id == c->leader.id;
		struct jsl_cluster_meta meta;

		if (it->id == c->self.id || !jsl_cluster__is_live(it) ||
		    jsl_cluster_meta_decode(&meta, it->meta, it->meta_len) < 0 ||
		    meta.slots == 0)
			continue;
		/* A leader of 0.3 yields even to workers that back off. */
		meta.backs_off |= leads && !meta.knows_backoff;
		n += rank_of(meta.unfit, meta.backs_off, leads) < rank;
	}
	return n;
}

static bool yields_to_others(const struct jsl_cluster *c)
{
	return own_rank(c) > 0 && count_below(c, own_rank(c), 1) > 0;
}

/*
 * Q16: true if a job that has failed here in its run @attempt should go elsewhere. The
 * job itself may be the cause, so the attempts are bounded. The first bound is generous,
 * because a job that waits for a busy leader returns to each worker after each backoff.
 * The second has one spare attempt, for a run that was lost in another way.
 */
static bool is_worth_another_try(const struct jsl_cluster *c, uint32_t attempt)
{
	uint32_t equals;

	if (yields_to_others(c))
		return attempt / ATTEMPTS_PER_WORKER <= count_below(c, UINT_MAX, attempt);
	equals = count_below(c, own_rank(c) + 1, JSL_QUEUE_TRIED_MAX - 2);
	return !c->unfit && equals > 0 && attempt <= equals + 1;
}

/* A backoff doubles if the fault is still there after the previous one. */
static void back_off(struct jsl_cluster *c)
{
	if (c->backoff_us == 0 || c->now_us - c->fault_us > 2 * BACKOFF_MAX_US)
		c->backoff_us = BACKOFF_MIN_US;
	else if (c->backoff_until_us == 0)
		c->backoff_us = jsl_min(2 * c->backoff_us, BACKOFF_MAX_US);
	c->fault_us = c->now_us;
	c->backoff_until_us = c->now_us + c->backoff_us;
}

int jsl_cluster__decline(struct jsl_cluster *c, const struct jsl_cluster_event *ev)
{
	struct jsl_queue_event declined = {.type = JSL_QUEUE_EV_DECLINED, .job = ev->job};

	if (c->worker == NULL)
		return -EINVAL;
	if (ev->back_off)
		back_off(c);
	jsl_cluster__update_slots(c); /* first, or the leader would refill the slot */
	if (!is_worth_another_try(c, ev->attempt))
		return -EHOSTUNREACH;
	return jsl_cluster__step_worker(c, &declined);
}

/* A backoff is short, so it does not count here. */
bool jsl_cluster_has_worker(const struct jsl_cluster *c, uint64_t needs)
{
	unsigned lowest = UINT_MAX, lowest_fitting = UINT_MAX;
	const struct jsl_gossip_entry *it;

	for (it = jsl_gossip_next(c->gossip, 0); it != NULL;
	     it = jsl_gossip_next(c->gossip, it->id)) {
		struct jsl_cluster_meta meta;
		unsigned rank;

		if (!jsl_cluster__is_live(it) ||
		    jsl_cluster_meta_decode(&meta, it->meta, it->meta_len) < 0 ||
		    meta.slots == 0)
			continue;
		rank = rank_of(meta.unfit, false,
			       c->leader.epoch != 0 && it->id == c->leader.id);
		if (rank < lowest)
			lowest = rank;
		if (rank < lowest_fitting && (needs & ~meta.features) == 0)
			lowest_fitting = rank;
	}
	return lowest != UINT_MAX && lowest_fitting == lowest;
}

/*
 * Without a leader, a worker prepares for jobs if its owner has asked for that. The voter
 * with the highest id does not begin to: it will probably lead, and then it runs no jobs.
 */
static bool is_wanted_early(const struct jsl_cluster *c)
{
	const struct jsl_voter_list *voters = jsl_cluster_voters(c);
	bool will_lead = voters->n > 1 && voters->of[voters->n - 1].id == c->self.id;

	return c->wanted_early && (c->wanted || !will_lead);
}

void jsl_cluster__update_slots(struct jsl_cluster *c)
{
	struct jsl_queue_event ev = {.type = JSL_QUEUE_EV_SLOTS, .slots = c->slots};
	bool wanted = c->leader.epoch != 0 || is_wanted_early(c);

	if (c->worker == NULL)
		return;
	if (c->now_us >= c->backoff_until_us)
		c->backoff_until_us = 0;
	if (c->leaving || yields_to_others(c))
		ev.slots = 0;
	if (ev.slots != c->slots_now && jsl_cluster__step_worker(c, &ev) == 0)
		c->slots_now = ev.slots;
	/* A worker stays prepared during a backoff. */
	wanted = wanted &&
		 (c->slots_now > 0 || (own_rank(c) == RANK_BACKS_OFF && !c->leaving));
	if (wanted != c->wanted) {
		c->wanted = wanted;
		c->io->wanted(c->arg, wanted);
	}
}

int jsl_cluster__new_worker(struct jsl_cluster *c)
{
	struct jsl_queue_worker_opts opts = c->worker_opts;
	struct jsl_queue_worker *worker;
	int r;

	opts.self = c->self;
	opts.floor = jsl_election_floor(c->election);
	opts.voter = c->voter;
	r = jsl_queue_worker_new(&worker, &opts);
	if (r < 0)
		return r;
	jsl_queue_worker_free(c->worker);
	c->worker = worker;
	c->slots_now = opts.slots;
	c->floor = opts.floor;
	c->promised = opts.floor.epoch;
	return 0;
}
