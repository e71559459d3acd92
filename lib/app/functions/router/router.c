/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The calls of a router; see router.h. An open call is in exactly one list: `ready` for
 * its next action, `waiting` for a tick or for news of the roster, or a list of its
 * worker.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include <jsl/stream.h>

#include "app/functions/router/readiness.h"
#include "app/functions/router/roster.h"
#include "app/functions/router/router.h"
#include "app/functions/router/seating.h"
#include "base/rule.h"
#include "base/util.h"

#define US_PER_MS UINT64_C(1000)

/* A call tries another worker after it has waited for as long as a start takes. */
#define PATIENCE_MS (JSL_SEATING_START_US / US_PER_MS)
/* At a worker that had no room before, while no other one has any. */
#define CRAMPED_PATIENCE_MS (4 * PATIENCE_MS)
#define BOUNCES_MAX	    16 /* the patience stops doubling */
#define REPULSES_MAX	    3  /* the call is refused */
/* A worker that ends an outage may be the only voter too, and has yet to be elected. */
#define RETURN_US (10000 * US_PER_MS)

struct jsl_router {
	struct jsl_roster roster;
	struct jsl_map seatings; /* by the version's number */
	struct jsl_list idle;	 /* seatings without calls, the longest unused first */
	struct jsl_list ready, waiting;
	size_t n_calls, n_seats;
	bool leaderless;
	bool has_outage;     /* no worker is usable */
	uint64_t outage_us;  /* when that was last the case; 0: never */
	uint64_t edition;    /* of the roster, when has_outage was set */
	uint64_t tick_at_us; /* UINT64_MAX: nothing is watched, and no call waits */
};

static struct jsl_router_call *call_of(struct jsl_list *link)
{
	return jsl_container_of(link, struct jsl_router_call, link);
}

static void move(struct jsl_router_call *c, struct jsl_list *list)
{
	jsl_list_remove(&c->link);
	jsl_list_push_back(list, &c->link);
}

/* ---- the seatings ---- */

static struct jsl_seating *find(const struct jsl_router *r, uint64_t number)
{
	struct jsl_map_node *node = jsl_map_get(&r->seatings, jsl_key_u64(number));

	return node != NULL ? jsl_container_of(node, struct jsl_seating, node) : NULL;
}

static void forget(struct jsl_router *r, struct jsl_seating *s)
{
	r->n_seats -= s->n_seats;
	jsl_list_remove(&s->idle);
	jsl_map_remove(&r->seatings, &s->node);
	jsl_seating_free(s);
}

static void trim(struct jsl_router *r, size_t versions_max)
{
	while (!jsl_list_empty(&r->idle) &&
	       (r->seatings.count > versions_max || r->n_seats > JSL_ROUTER_SEATS_MAX))
		forget(r, jsl_container_of(r->idle.next, struct jsl_seating, idle));
}

static struct jsl_seating *seating_for(struct jsl_router *r, uint64_t now_us,
				       const struct jsl_version_settings *version)
{
	struct jsl_key key = jsl_key_u64(version->number);
	struct jsl_seating *s = find(r, version->number);

	if (s != NULL) {
		jsl_seating_describe(s, version);
		return s;
	}
	s = jsl_seating_new(&r->roster, now_us, version);
	if (s != NULL && jsl_map_put(&r->seatings, key, &s->node) < 0) {
		jsl_seating_free(s);
		return NULL;
	}
	return s;
}

void jsl_router_forget(struct jsl_router *r, uint64_t number)
{
	struct jsl_seating *s = find(r, number);

	if (s != NULL && s->calls == 0)
		forget(r, s);
}

/* A search is no wait for a place, so the call gets its time back. */
static struct jsl_choice choose(struct jsl_router *r, uint64_t now_us,
				struct jsl_router_call *c)
{
	uint64_t since_us = c->search_us != 0 ? c->search_us : now_us;
	struct jsl_choice choice;

	r->n_seats -= c->seating->n_seats;
	choice = jsl_readiness_choose(c, now_us, since_us);
	r->n_seats += c->seating->n_seats;
	c->search_us = choice.searching ? since_us : 0;
	if (choice.seat != NULL)
		c->wait_ms += (uint32_t)((now_us - since_us + US_PER_MS - 1) / US_PER_MS);
	return choice;
}

/* ---- the beginning and the end of a call ---- */

int jsl_router_call(struct jsl_router *r, uint64_t now_us,
		    const struct jsl_version_settings *version, struct jsl_router_call *c)
{
	struct jsl_seating *s = seating_for(r, now_us, version);

	if (s == NULL)
		return -ENOMEM;
	*c = (struct jsl_router_call){
		.wait_ms = (uint32_t)jsl_max(c->wait_ms, 1),
		.repeatable = c->repeatable,
		.handshake = c->handshake,
		.nested = c->nested,
		.stream = c->stream,
		.seating = s,
		.since_us = now_us,
	};
	jsl_list_remove(&s->idle);
	s->calls++;
	r->n_calls++;
	jsl_list_push_back(&r->ready, &c->link);
	return 0;
}

static void unseat(struct jsl_router_call *c, uint64_t now_us,
		   const struct jsl_message_answer *answer)
{
	if (c->streaming)
		jsl_seating_close_stream(c->seating, c->seat);
	else
		jsl_seating_leave(c->seating, now_us, c, answer);
	c->seat = NULL;
}

static void finish(struct jsl_router *r, struct jsl_router_call *c)
{
	struct jsl_seating *s = c->seating;

	jsl_list_remove(&c->link);
	c->seating = NULL;
	r->n_calls--;
	if (--s->calls == 0)
		jsl_list_push_back(&r->idle, &s->idle);
	trim(r, JSL_ROUTER_VERSIONS_MAX);
}

void jsl_router_cancel(struct jsl_router *r, struct jsl_router_call *c)
{
	if (c->seat != NULL)
		unseat(c, 0, NULL);
	finish(r, c);
}

bool jsl_router_awaits_start(const struct jsl_router *r, const struct jsl_router_call *c)
{
	if (c->streaming)
		return false;
	return c->seat == NULL || c->seat->ready == 0 ||
	       c->seat->heard_us <= r->outage_us;
}

/* ---- answers and failures (W5) ---- */

/* @c may have run at a worker that is lost. */
static void lose(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c)
{
	bool may_repeat = (c->repeatable || !JSL_RULE(W5_METHOD)) && JSL_RULE(W5_REPEAT);

	if (c->streaming && JSL_RULE(W5_HEAD))
		may_repeat = false;
	if (may_repeat && (!c->repeated || !JSL_RULE(W5_ONCE))) {
		c->repeated = true;
		c->lost_at = r->roster.requests;
		c->since_us = now_us;
	} else {
		c->end = JSL_ROUTER_WORKER_LOST;
	}
	move(c, &r->ready);
}

/* A worker that refuses before the patience has run out lets no more calls wait. */
static void refused(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c,
		    const struct jsl_message_answer *a)
{
	uint64_t stayed_us = now_us - c->since_us - c->waited_us;
	bool early = c->patience_ms == 0 || stayed_us < c->patience_ms * US_PER_MS / 2;
	bool queued = a->refusal == JSL_REFUSAL_BUSY || a->instances > 0;

	move(c, a->refusal == JSL_REFUSAL_STREAMS_SOON ? &r->waiting : &r->ready);
	c->crowded |= a->refusal == JSL_REFUSAL_NO_STREAMS ||
		      a->refusal == JSL_REFUSAL_STREAMS_SOON;
	if (a->refusal != JSL_REFUSAL_BUSY && a->refusal != JSL_REFUSAL_NO_ROOM)
		return;
	c->crowded = true;
	if (!early)
		c->bounces += queued && c->bounces < BOUNCES_MAX;
	else if (a->refusal == JSL_REFUSAL_NO_ROOM)
		move(c, &r->waiting);
	else if (++c->repulses >= REPULSES_MAX)
		c->end = JSL_ROUTER_NO_PLACE;
}

bool jsl_router_answered(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c,
			 const struct jsl_message_answer *answer)
{
	assert(c->seat != NULL);
	jsl_roster_heard(&r->roster, c->seat->worker, c->request);
	if (answer->kind == JSL_ANSWER_ANSWERED && answer->result.stream != NULL) {
		jsl_seating_open_stream(c->seating, now_us, c, answer);
		c->streaming = true;
		move(c, &c->seat->worker->streams);
		return true;
	}
	unseat(c, now_us, answer);
	if (answer->kind == JSL_ANSWER_REFUSED && JSL_RULE(W5_REFUSED)) {
		refused(r, now_us, c, answer);
		return false;
	}
	if (answer->kind == JSL_ANSWER_FAILED && !JSL_RULE(W5_OWN)) {
		lose(r, now_us, c);
		return false;
	}
	if (c->repeated &&
	    (answer->kind == JSL_ANSWER_FULL || answer->kind == JSL_ANSWER_GONE)) {
		c->end = JSL_ROUTER_WORKER_LOST; /* both would deny the first run */
		move(c, &r->ready);
		return false;
	}
	finish(r, c);
	return true;
}

void jsl_router_failed(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c,
		       enum jsl_router_failure failure)
{
	assert(c->seat != NULL);
	if (failure == JSL_ROUTER_CONGESTED)
		jsl_seating_shun(c->seating, c->seat);
	else
		jsl_roster_doubt(&r->roster, c->seat->worker);
	unseat(c, now_us, NULL);
	if (failure == JSL_ROUTER_BROKEN || !JSL_RULE(W5_UNSENT))
		lose(r, now_us, c);
	else
		move(c, failure == JSL_ROUTER_CONGESTED ? &r->waiting : &r->ready);
}

/* ---- actions ---- */

/*
 * The patience doubles with each bounce, so that an overloaded version resends a call
 * only a few times, unless a better seat will be ready soon. It leaves half of a short
 * wait for another worker.
 */
static uint32_t patience_ms(const struct jsl_router_call *c, struct jsl_choice choice,
			    uint32_t left_ms)
{
	const struct jsl_seat *seat = choice.seat;
	unsigned doublings = choice.interim ? 0 : c->bounces;
	uint64_t ms = seat->cap == 0 ? CRAMPED_PATIENCE_MS : PATIENCE_MS << doublings;
	bool only_choice =
		c->seating->n_leaves == 1 && seat->part > 0 && seat->instances > 0;

	if (!JSL_RULE(W2_PATIENCE) || (c->bounces > 0 && only_choice) ||
	    jsl_seating_is_pinned(c->seating))
		return 0;
	if (ms <= left_ms / 2)
		return (uint32_t)ms;
	return c->crowded ? 0 : left_ms / 2;
}

static void send_to(struct jsl_router *r, struct jsl_router_call *c,
		    struct jsl_choice choice, struct jsl_router_action *ret)
{
	struct jsl_seat *seat = choice.seat;
	uint32_t left_ms = c->wait_ms - (uint32_t)(c->waited_us / US_PER_MS);
	uint32_t part =
		JSL_RULE(W2_PART) ? seat->part : c->seating->version.max_instances;

	c->seat = seat;
	c->request = ++r->roster.requests;
	c->worker = seat->worker->id;
	c->patience_ms = patience_ms(c, choice, left_ms);
	move(c, &seat->worker->calls);
	jsl_seating_enter(c->seating, seat);
	jsl_roster_watch(&r->roster, seat->worker);
	ret->kind = JSL_ROUTER_SEND;
	ret->worker = c->worker;
	ret->terms = (struct jsl_message_terms){
		.part = part,
		.queue_wait_ms = left_ms,
		.patience_ms = c->patience_ms,
		.ready_only = seat->healthy > 0 && c->seating->n_seats > 1 &&
			      JSL_RULE(W2_READY_ONLY),
		.nested = c->nested,
	};
}

static void track_outage(struct jsl_router *r, uint64_t now_us)
{
	bool had_outage = r->has_outage;

	if (r->edition != r->roster.edition)
		r->has_outage = jsl_router_stats(r).usable == 0;
	r->edition = r->roster.edition;
	if (had_outage || r->has_outage)
		r->outage_us = now_us;
}

/*
 * W1. No worker takes @c now. It still waits while the only worker may be restarting, or
 * while a silent worker may have its code and recover. The worker of a volume is always
 * the only one.
 */
static bool needs_leader(const struct jsl_router *r, uint64_t now_us,
			 const struct jsl_router_call *c)
{
	if (jsl_seating_is_pinned(c->seating))
		return false;
	if (!r->leaderless || (r->outage_us != 0 && now_us < r->outage_us + RETURN_US))
		return false;
	return jsl_router_stats(r).doubted == 0 ||
	       now_us - c->since_us >= JSL_ROUTER_LOST_US;
}

/* V2. If the worker is there and has refused @c, its own reason says more. */
static bool lacks_volume(const struct jsl_router *r, const struct jsl_router_call *c)
{
	uint64_t worker = c->seating->version.worker;

	return worker != 0 &&
	       (c->worker != worker || !jsl_roster_has_usable(&r->roster, worker));
}

static enum jsl_router_end timeout_of(const struct jsl_router *r,
				      const struct jsl_router_call *c)
{
	if (lacks_volume(r, c))
		return JSL_ROUTER_NO_VOLUME;
	if (c->crowded)
		return JSL_ROUTER_NO_PLACE;
	return r->leaderless ? JSL_ROUTER_NO_LEADER : JSL_ROUTER_NO_WORKER;
}

/* W20. Replace @seat if it cannot take the stream of @c. Returns NULL if @c ends. */
static struct jsl_seat *seat_for_stream(struct jsl_router_call *c, struct jsl_seat *seat)
{
	seat = jsl_readiness_for_stream(seat, c->handshake);
	if (seat == NULL)
		c->end = JSL_ROUTER_OLD_WORKERS;
	else if (c->handshake && c->crowded &&
		 seat->stream_refusal == JSL_REFUSAL_NO_STREAMS &&
		 seat->stream_refusal_us >= c->since_us)
		c->end = JSL_ROUTER_NO_PLACE;
	return c->end == 0 ? seat : NULL;
}

/*
 * Send @c, let it wait, or set its end. One fault often takes several workers. So the
 * second run, which is the last, goes only to a worker that has replied since the loss.
 * The network may delay a reply, so only a request that was sent after the loss counts.
 */
static bool place(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c,
		  struct jsl_router_action *ret)
{
	struct jsl_choice choice = choose(r, now_us, c);
	struct jsl_seat *seat = choice.seat;

	if (seat == NULL && !choice.searching && needs_leader(r, now_us, c)) {
		c->end = JSL_ROUTER_NO_LEADER;
		return false;
	}
	if (seat != NULL && c->stream != NULL) {
		seat = choice.seat = seat_for_stream(c, seat);
		if (seat == NULL)
			return false;
	}
	if (seat != NULL && c->repeated && seat->worker->heard_at <= c->lost_at &&
	    JSL_RULE(W5_HEARD)) {
		jsl_roster_await(&r->roster, seat->worker);
		seat = NULL;
	}
	if (seat == NULL) {
		move(c, &r->waiting);
		return false;
	}
	c->waited_us = now_us - c->since_us;
	send_to(r, c, choice, ret);
	return true;
}

/* Returns false if @c has no action yet. */
static bool step(struct jsl_router *r, uint64_t now_us, struct jsl_router_call *c,
		 struct jsl_router_action *ret)
{
	*ret = (struct jsl_router_action){.call = c, .worker = c->worker};
	if (c->recall) {
		c->recall = false;
		ret->kind = JSL_ROUTER_RECALL;
		return true;
	}
	if (c->stream != NULL && jsl_stream_position(c->stream) > 0 && JSL_RULE(W5_READ))
		c->end = JSL_ROUTER_WORKER_LOST;
	if (c->end == 0 && c->search_us == 0 &&
	    now_us - c->since_us >= c->wait_ms * US_PER_MS)
		c->end = timeout_of(r, c);
	if (c->end == 0)
		return place(r, now_us, c, ret);
	ret->kind = JSL_ROUTER_END;
	/* A FULL would tell the client that the call has not run. */
	ret->end = c->repeated ? JSL_ROUTER_WORKER_LOST : c->end;
	finish(r, c);
	return true;
}

/* The waiting calls go before the ready ones, which are younger. */
static void wake(struct jsl_router *r)
{
	while (!jsl_list_empty(&r->waiting)) {
		struct jsl_list *last = r->waiting.prev;

		jsl_list_remove(last);
		jsl_list_push_front(&r->ready, last);
	}
}

static bool next_probe(struct jsl_router *r, struct jsl_router_action *ret)
{
	struct jsl_list *first = jsl_list_pop_front(&r->roster.probes);
	const struct jsl_seat *seat;

	if (first == NULL)
		return false;
	seat = jsl_container_of(first, struct jsl_seat, due);
	*ret = (struct jsl_router_action){
		.kind = JSL_ROUTER_PROBE,
		.worker = seat->worker->id,
		.probe = {.number = seat->seating->version.number,
			  .rollout = seat->seating->version.rollout,
			  .wanted = seat->wanted,
			  .part = seat->part},
	};
	return true;
}

bool jsl_router_next(struct jsl_router *r, uint64_t now_us, struct jsl_router_action *ret)
{
	uint64_t worker;

	track_outage(r, now_us);
	if (r->roster.news)
		wake(r);
	r->roster.news = false;
	while (!jsl_list_empty(&r->ready))
		if (step(r, now_us, call_of(r->ready.next), ret))
			return true;
	if (next_probe(r, ret))
		return true;
	if (jsl_roster_next_ping(&r->roster, &worker)) {
		*ret = (struct jsl_router_action){.kind = JSL_ROUTER_PING,
						  .worker = worker};
		return true;
	}
	if (r->tick_at_us == UINT64_MAX &&
	    !(jsl_list_empty(&r->waiting) && jsl_list_empty(&r->roster.watched)))
		r->tick_at_us = now_us + JSL_ROSTER_TICK_US;
	return false;
}

/* ---- the timer and the workers ---- */

uint64_t jsl_router_deadline(const struct jsl_router *r)
{
	return r->tick_at_us;
}

static void recall_all(struct jsl_router *r, uint64_t now_us, struct jsl_list *calls)
{
	jsl_list_foreach_safe (it, calls) {
		struct jsl_router_call *c = call_of(it);

		unseat(c, now_us, NULL);
		c->recall = true;
		lose(r, now_us, c);
	}
}

/* A worker that has left may still answer its calls (W9), but has closed its streams. */
static void tick(struct jsl_router *r, uint64_t now_us)
{
	jsl_list_foreach_safe (it, &r->roster.watched) {
		struct jsl_roster_worker *w =
			jsl_container_of(it, struct jsl_roster_worker, watch);

		if (!jsl_roster_tick(&r->roster, w))
			continue;
		recall_all(r, now_us, &w->streams);
		if (w->listed || !JSL_RULE(W9_LEFT))
			recall_all(r, now_us, &w->calls);
	}
}

/* A late timer counts as one tick: the replies of that time may still be unread. */
void jsl_router_timer(struct jsl_router *r, uint64_t now_us)
{
	uint64_t missed;

	if (now_us < r->tick_at_us)
		return;
	missed = JSL_RULE(W5_TICKS) ? 0 : (now_us - r->tick_at_us) / JSL_ROSTER_TICK_US;
	for (uint64_t i = 0; i <= missed; i++)
		tick(r, now_us);
	r->tick_at_us = UINT64_MAX;
	wake(r);
}

int jsl_router_set_members(struct jsl_router *r, const struct jsl_node_info *infos,
			   size_t n)
{
	return jsl_roster_set(&r->roster, infos, n);
}

void jsl_router_pinged(struct jsl_router *r, uint64_t worker, bool replied)
{
	jsl_roster_pinged(&r->roster, worker, replied);
}

void jsl_router_probed(struct jsl_router *r, uint64_t now_us, uint64_t worker,
		       uint64_t number, const struct jsl_message_answer *answer)
{
	struct jsl_seating *s = find(r, number);

	if (s != NULL)
		jsl_seating_probed(s, now_us, worker, answer);
}

void jsl_router_describe(struct jsl_router *r, const struct jsl_version_settings *version)
{
	struct jsl_seating *s = find(r, version->number);

	if (s != NULL)
		jsl_seating_describe(s, version);
}

void jsl_router_set_leaderless(struct jsl_router *r, bool leaderless)
{
	r->leaderless = leaderless;
}

/* ---- the router ---- */

struct jsl_router *jsl_router_new(uint64_t seed)
{
	struct jsl_router *r = calloc(1, sizeof(*r));

	if (r == NULL)
		return NULL;
	jsl_roster_init(&r->roster, seed);
	jsl_map_init(&r->seatings, seed);
	jsl_list_init(&r->idle);
	jsl_list_init(&r->ready);
	jsl_list_init(&r->waiting);
	r->tick_at_us = UINT64_MAX;
	return r;
}

void jsl_router_free(struct jsl_router *r)
{
	if (r == NULL)
		return;
	assert(r->n_calls == 0);
	trim(r, 0);
	jsl_map_deinit(&r->seatings);
	jsl_roster_deinit(&r->roster);
	free(r);
}

struct jsl_router_stats jsl_router_stats(const struct jsl_router *r)
{
	struct jsl_router_stats stats = {
		.calls = r->n_calls,
		.versions = r->seatings.count,
		.seats = r->n_seats,
		.workers = r->roster.workers.count,
	};

	jsl_map_foreach (it, &r->roster.workers) {
		const struct jsl_roster_worker *w =
			jsl_container_of(it, struct jsl_roster_worker, node);

		stats.doubted += w->doubted;
		stats.usable += jsl_roster_is_usable(w);
	}
	return stats;
}

static size_t length(const struct jsl_list *list)
{
	size_t n = 0;

	jsl_list_foreach (it, list)
		n++;
	return n;
}

const char *jsl_router_check(const struct jsl_router *r)
{
	size_t listed = length(&r->ready) + length(&r->waiting), calls = 0, seats = 0;

	jsl_map_foreach (it, &r->roster.workers) {
		const struct jsl_roster_worker *w =
			jsl_container_of(it, struct jsl_roster_worker, node);

		if ((w->doubted || jsl_roster_has_calls(w)) && jsl_list_empty(&w->watch))
			return "a worker that owes a reply is not watched";
		listed += length(&w->calls) + length(&w->streams);
	}
	jsl_map_foreach (it, &r->seatings) {
		const struct jsl_seating *s =
			jsl_container_of(it, struct jsl_seating, node);
		const char *broken = jsl_seating_check(s);

		if (broken != NULL)
			return broken;
		if ((s->calls == 0) == jsl_list_empty(&s->idle))
			return "the list of idle versions is wrong";
		calls += s->calls;
		seats += s->n_seats;
	}
	if (listed != r->n_calls || calls != r->n_calls)
		return "a call is in no list";
	return seats == r->n_seats ? NULL : "the count of seats is wrong";
}
