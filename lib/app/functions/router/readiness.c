/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The choice between the best seat and a ready seat; see readiness.h.
 */

#include "config.h"

#include "app/functions/router/readiness.h"
#include "base/rule.h"
#include "base/util.h"

/* Calls stop waiting for the reply to a probe after this time. */
#define SEARCH_US JSL_ROUTER_DOUBT_US
/* A call with less of its wait left may not return from a busy worker in time. */
#define LAST_CHANCE_MS 3000

/* The best seat with a ready instance, or NULL. */
static struct jsl_seat *find_ready(const struct jsl_seating *s)
{
	struct jsl_seat *found = NULL;

	for (size_t i = 0; i < s->n_seats; i++) {
		struct jsl_seat *seat = s->seats[i];

		if (seat->usable && seat->ready > 0 &&
		    (seat->part > 0 || JSL_RULE(W2_SPARE)))
			found = found != NULL ? jsl_seat_better(found, seat) : seat;
	}
	return found;
}

/*
 * Start instances at @best while @ready takes the calls. Failing health checks alone
 * start none, because the outage of a database would spread the version to all workers.
 */
static void prepare(struct jsl_seating *s, uint64_t now_us, struct jsl_seat *best,
		    const struct jsl_seat *ready)
{
	if (!JSL_RULE(W2_PREPARE))
		return;
	if (ready->part == 0)
		jsl_seating_probe(s, now_us, best,
				  (uint32_t)jsl_min(ready->ready, best->part));
	else if (!ready->unhealthy)
		jsl_seating_probe(s, now_us, best, 1);
}

/* Returns true while a seat that has been silent since @since_us may still reply. */
static bool search(struct jsl_seating *s, uint64_t now_us, uint64_t since_us)
{
	bool pending = false;

	if (s->n_seats == 1 && s->n_leaves == 1)
		return false;
	for (size_t i = 0; i < s->n_seats; i++) {
		struct jsl_seat *seat = s->seats[i];

		if (!seat->searched || seat->healthy > 0 || seat->heard_us >= since_us)
			continue;
		jsl_seating_probe(s, now_us, seat, 0);
		pending |= seat->probing && now_us < seat->probed_us + SEARCH_US;
	}
	return pending && now_us < since_us + SEARCH_US;
}

/* By the estimates, a start at @best ends before @ready has a free place. */
static bool is_start_sooner(const struct jsl_seat *best, const struct jsl_seat *ready)
{
	return !best->unhealthy && ready->wait_us >= ready->seating->startup_us;
}

static bool risks_refusal(const struct jsl_router_call *c, uint64_t waited_ms)
{
	return c->repulses > 0 ||
	       (waited_ms >= c->wait_ms / 4 && waited_ms + LAST_CHANCE_MS >= c->wait_ms);
}

/*
 * A call that waits for a start cannot come back, and the slow first calls of a JVM
 * inflate the estimates. So @c first tries the ready seats for about as long as a start
 * takes, unless it risks a refusal there.
 */
static bool has_tried_enough(const struct jsl_router_call *c, uint64_t now_us)
{
	uint64_t waited_us = now_us - c->since_us;

	return waited_us + JSL_SEATING_START_US >= c->seating->startup_us ||
	       risks_refusal(c, waited_us / 1000) || !JSL_RULE(W2_TRY_READY);
}

/* True if @c should wait for a start at @best although @ready has instances. */
static bool prefers_start(const struct jsl_router_call *c, uint64_t now_us,
			  const struct jsl_seat *best, const struct jsl_seat *ready)
{
	/* Only a call starts an instance on a worker of 0.3. */
	if (!jsl_roster_takes_probes(best->worker))
		return !best->unhealthy && (best->invited || ready->wait_us > 0);
	return is_start_sooner(best, ready) && has_tried_enough(c, now_us);
}

/*
 * W26. A wake takes the place of a start at @best. While @ready serves the calls, it must
 * not add an instance beside a start that has begun, or beyond the parts.
 */
static struct jsl_seat *prefer_sleeper(const struct jsl_seating *s, struct jsl_seat *best,
				       const struct jsl_seat *ready)
{
	struct jsl_seat *sleeper = jsl_seating_sleeper(s);

	if (sleeper == NULL ||
	    (ready != NULL && (best->instances > 0 || sleeper->part == 0)))
		return best;
	return sleeper;
}

struct jsl_choice jsl_readiness_choose(const struct jsl_router_call *c, uint64_t now_us,
				       uint64_t since_us)
{
	struct jsl_seating *s = c->seating;
	struct jsl_seat *best = jsl_seating_best(s, now_us), *ready;
	bool interim;

	if (best != NULL && best->healthy > 0)
		return (struct jsl_choice){.seat = best};
	if (s->edition != s->roster->edition) /* there was no memory for the deal */
		return (struct jsl_choice){0};
	ready = find_ready(s);
	if (best != NULL && JSL_RULE(W26_PREFER))
		best = prefer_sleeper(s, best, ready);
	if (best != NULL && ready != NULL)
		prepare(s, now_us, best, ready);
	if ((ready == NULL || ready->unhealthy || ready->wait_us > 0) &&
	    JSL_RULE(W2_SEARCH) && search(s, now_us, since_us))
		return (struct jsl_choice){.searching = true};
	if (ready == NULL || (best != NULL && prefers_start(c, now_us, best, ready)))
		return (struct jsl_choice){.seat = best};
	interim = best != NULL &&
		  (jsl_seat_is_starting(best) || is_start_sooner(best, ready));
	return (struct jsl_choice){.seat = ready, .interim = interim};
}

/* ---- calls with a stream ---- */

/* The best prospect comes first. */
enum prospect { HAS_ROOM, GROWS, COLD, FULL, UNABLE };

static enum prospect prospect_of(const struct jsl_seat *seat, bool handshake)
{
	if (!seat->usable || (seat->part == 0 && seat->ready == 0))
		return UNABLE;
	if ((seat->worker->features & JSL_FEATURE_STREAMS) == 0 && JSL_RULE(W20_FEATURE))
		return UNABLE;
	if (handshake && seat->stream_refusal != 0 && JSL_RULE(W20_ELSEWHERE))
		return seat->stream_refusal == JSL_REFUSAL_NO_STREAMS ? FULL : GROWS;
	return seat->ready > 0 ? HAS_ROOM : COLD;
}

/* Among full seats the oldest refusal wins, so a handshake asks each of them once. */
static bool is_likelier(struct jsl_seat *a, struct jsl_seat *b, bool handshake)
{
	enum prospect of_a = prospect_of(a, handshake), of_b = prospect_of(b, handshake);

	if (of_a != of_b)
		return of_a < of_b;
	if (of_a == FULL)
		return a->stream_refusal_us < b->stream_refusal_us;
	return jsl_seat_better(a, b) == a;
}

struct jsl_seat *jsl_readiness_for_stream(struct jsl_seat *chosen, bool handshake)
{
	const struct jsl_seating *s = chosen->seating;
	enum prospect prospect = prospect_of(chosen, handshake);

	if (prospect == HAS_ROOM || prospect == COLD)
		return chosen;
	for (size_t i = 0; i < s->n_seats; i++)
		if (is_likelier(s->seats[i], chosen, handshake))
			chosen = s->seats[i];
	return prospect_of(chosen, handshake) != UNABLE ? chosen : NULL;
}
