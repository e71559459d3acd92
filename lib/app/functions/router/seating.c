/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Deals the parts of a version to its workers, and ranks them; see seating.h.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/functions/model/placement.h"
#include "app/functions/router/seating.h"
#include "base/rule.h"
#include "base/util.h"

#define SECOND_US   UINT64_C(1000000)
#define START_US    JSL_SEATING_START_US
#define RUN_US	    (START_US / 5)     /* of a call, before the first answer */
#define TIME_MAX_US (3600 * SECOND_US) /* longer times of answers count as this */
#define FOREIGN_MAX 65536 /* more calls of other gateways count as this many */
#define NO_CAP	    UINT32_MAX

/* Workers that lacked room are asked again after this time; sooner if all lacked it. */
#define CAPS_US		(60 * SECOND_US)
#define CRAMPED_CAPS_US (10 * SECOND_US)

/* A worker that cannot serve the version is passed over for a time that doubles. */
#define PAUSE_MIN_US (SECOND_US / 4)
#define PAUSE_MAX_US (8 * SECOND_US)

/* Handshakes avoid a worker for this time after it has reached max_streams. */
#define STREAM_REFUSAL_US (10 * SECOND_US)

#define SEARCHED_MAX 16 /* workers that a search probes, from the start of the order */
#define PROBE_GAP_US (SECOND_US / 10) /* between a reply and the next probe of a seat */

/* ---- ranking ---- */

static uint32_t places(const struct jsl_seating *s, uint32_t instances)
{
	return (uint32_t)jsl_min(jsl_max(instances, 1) * s->version.concurrency,
				 UINT32_MAX);
}

static uint64_t run_us(const struct jsl_seating *s)
{
	return s->run_us != 0 ? s->run_us : RUN_US;
}

/* A seat without an instance. If it has calls, its start is half over on average. */
static uint64_t cold_wait_us(const struct jsl_seating *s, const struct jsl_seat *seat)
{
	if (seat->open == 0)
		return seat->invited || !JSL_RULE(W2_QUIET) ? 0 : s->startup_us;
	return s->startup_us / 2 + seat->open / places(s, seat->part) * run_us(s);
}

static uint64_t warm_wait_us(const struct jsl_seating *s, const struct jsl_seat *seat)
{
	uint64_t wait_us;

	if (seat->open < seat->window || !JSL_RULE(W2_ROOM))
		return 0;
	wait_us =
		(seat->open - seat->window + 1) * run_us(s) / places(s, seat->instances);
	if (seat->instances < seat->part && seat->open < places(s, seat->part))
		wait_us = jsl_min(wait_us, s->startup_us); /* it can add an instance */
	return wait_us + 1;
}

struct jsl_seat *jsl_seat_better(struct jsl_seat *a, struct jsl_seat *b)
{
	if (a->unhealthy != b->unhealthy)
		return a->unhealthy ? b : a;
	if (a->wait_us != b->wait_us)
		return a->wait_us < b->wait_us ? a : b;
	if (a->load != b->load)
		return a->load < b->load ? a : b;
	return a->score > b->score ? a : b;
}

static void set_keys(const struct jsl_seating *s, struct jsl_seat *seat)
{
	bool warm = seat->warm || seat->kept || seat->ready > 0;

	seat->unhealthy = seat->ready > 0 && seat->healthy == 0;
	seat->wait_us = warm ? warm_wait_us(s, seat) : cold_wait_us(s, seat);
	seat->wait_us += seat->penalty_us;
	seat->load = (seat->open + seat->foreign) / seat->worker->cores;
}

static void rank(struct jsl_seating *s, struct jsl_seat *seat)
{
	set_keys(s, seat);
	for (size_t i = seat->leaf / 2; i > 0; i /= 2)
		s->tree[i] = jsl_seat_better(s->tree[2 * i], s->tree[2 * i + 1]);
}

static void rank_all(struct jsl_seating *s)
{
	for (size_t i = 0; i < s->n_seats; i++)
		set_keys(s, s->seats[i]);
	for (size_t i = s->n_leaves; i-- > 1;)
		s->tree[i] = jsl_seat_better(s->tree[2 * i], s->tree[2 * i + 1]);
}

/* ---- dealing ---- */

/* W26. Why a worker should have a part of a hibernating version, weakest first. */
enum claim { NO_CLAIM, STARTING, SLEEPING, RUNNING };

static enum claim claim_of(const struct jsl_seating *s, const struct jsl_seat *seat)
{
	if (!s->version.hibernate || seat == NULL || seat->cap == 0)
		return NO_CLAIM;
	if (seat->ready > 0)
		return RUNNING;
	if (seat->sleeping > 0)
		return SLEEPING;
	return seat->instances > 0 ? STARTING : NO_CLAIM;
}

/* A worker during a deal. */
struct hand {
	struct jsl_roster_worker *worker;
	uint64_t score;
	struct jsl_seat *seat; /* NULL: it has none yet */
	bool takes;	       /* it may get a part */
	bool usable, searched, kept;
	enum claim claim;
	uint32_t part;
};

static int by_order(const void *a, const void *b)
{
	uint64_t x = ((const struct hand *)a)->score, y = ((const struct hand *)b)->score;

	return (x < y) - (x > y);
}

static bool can_serve(const struct jsl_seating *s, const struct hand *h)
{
	struct jsl_bytes jdks = {h->worker->jdks, h->worker->jdks_len};

	if (jsl_seating_is_pinned(s) && h->worker->id != s->version.worker)
		return false;
	return jsl_roster_is_usable(h->worker) &&
	       (h->seat == NULL || h->seat->closed_until_us == 0) &&
	       jsl_placement_has_features(h->worker->features, s->version.needs) &&
	       (jsl_placement_has_jdk(jdks, s->jdk) || !JSL_RULE(W2_JDK));
}

/* Fill @hands with all workers of the roster, in their order. */
static void line_up(const struct jsl_seating *s, struct hand *hands)
{
	size_t n = 0, seated = 0, usable = 0, takers = 0;

	jsl_map_foreach (it, &s->roster->workers) {
		struct hand *h = &hands[n++];

		h->worker = jsl_container_of(it, struct jsl_roster_worker, node);
		h->score = jsl_placement_score(s->version.placement, h->worker->id);
	}
	qsort(hands, n, sizeof(*hands), by_order);
	for (struct hand *h = hands; h < hands + n; h++) {
		if (seated < s->n_seats && s->seats[seated]->worker == h->worker)
			h->seat = s->seats[seated++];
		h->usable = can_serve(s, h);
		h->claim = claim_of(s, h->seat);
		h->searched = h->usable &&
			      (usable < SEARCHED_MAX || h->claim != NO_CLAIM) &&
			      jsl_roster_takes_probes(h->worker);
		usable += h->usable;
		h->takes =
			h->usable && (!h->worker->draining || jsl_seating_is_pinned(s));
		h->kept = h->takes && takers < s->version.min_instances;
		takers += h->takes;
	}
}

/* Give out @left instances, one to each worker in turn. Returns how many remain. */
static uint32_t give_out(struct hand *hands, size_t n, uint32_t left, bool within_caps)
{
	uint32_t before;

	do {
		before = left;
		for (struct hand *h = hands; h < hands + n && left > 0; h++) {
			uint32_t cap =
				within_caps && h->seat != NULL ? h->seat->cap : NO_CAP;

			if (h->takes && h->part < cap) {
				h->part++;
				left--;
			}
		}
	} while (left > 0 && left < before);
	return left;
}

/* The last of the workers with the weakest claim to their parts, or NULL. */
static struct hand *weakest_holder(struct hand *hands, size_t n)
{
	struct hand *found = NULL;

	for (struct hand *h = hands; h < hands + n; h++)
		if (h->part > 0 && !h->kept &&
		    (found == NULL || h->claim <= found->claim))
			found = h;
	return found;
}

/* W26. An instance without a part would be replaced, and its sessions would be lost. */
static void honour_claims(struct hand *hands, size_t n)
{
	for (struct hand *h = hands; h < hands + n; h++) {
		struct hand *holder;

		if (h->claim == NO_CLAIM || !h->takes || h->part > 0)
			continue;
		holder = weakest_holder(hands, n);
		if (holder != NULL && holder->claim < h->claim) {
			holder->part--;
			h->part++;
		}
	}
}

/* Without a part, a seat stays for searches and its calls, or to remember a refusal. */
static bool needs_seat(const struct hand *h)
{
	const struct jsl_seat *seat = h->seat;

	if (h->part > 0 || h->searched)
		return true;
	if (seat == NULL)
		return false;
	return seat->open + seat->detached > 0 || (h->usable && seat->ready > 0) ||
	       (h->worker->listed && (seat->cap != NO_CAP || seat->closed_until_us != 0));
}

static struct jsl_seat *seat_new(struct jsl_seating *s, const struct hand *h)
{
	struct jsl_seat *seat = malloc(sizeof(*seat));

	if (seat == NULL)
		return NULL;
	*seat = (struct jsl_seat){
		.seating = s,
		.worker = h->worker,
		.score = h->score,
		.window = 1,
		.cap = NO_CAP,
	};
	jsl_list_init(&seat->due);
	h->worker->seats++;
	return seat;
}

static void seat_free(struct jsl_seating *s, struct jsl_seat *seat)
{
	jsl_list_remove(&seat->due);
	jsl_roster_release(s->roster, seat->worker);
	free(seat);
}

/* Make and free the seats. A worker whose seat gets no memory goes without its part. */
static int seat_all(struct jsl_seating *s, struct hand *hands, size_t n)
{
	int err = 0;

	s->n_seats = s->n_leaves = 0;
	for (struct hand *h = hands; h < hands + n; h++) {
		if (!needs_seat(h)) {
			if (h->seat != NULL)
				seat_free(s, h->seat);
			continue;
		}
		if (h->seat == NULL && (h->seat = seat_new(s, h)) == NULL) {
			err = -ENOMEM;
			continue;
		}
		h->seat->part = h->part;
		h->seat->usable = h->usable;
		h->seat->searched = h->searched;
		h->seat->next_probe_us = 0;
		h->seat->kept = h->kept && h->seat->cap > 0;
		s->seats[s->n_seats++] = h->seat;
		s->n_leaves += h->part > 0;
	}
	return err;
}

static void plant_tree(struct jsl_seating *s)
{
	size_t leaf = s->n_leaves;

	for (size_t i = 0; i < s->n_seats; i++) {
		struct jsl_seat *seat = s->seats[i];

		seat->leaf = seat->part > 0 ? leaf++ : 0;
		if (seat->leaf != 0)
			s->tree[seat->leaf] = seat;
	}
	rank_all(s);
}

/* One allocation holds the list of seats, and after it their tree. */
static int replace_seats(struct jsl_seating *s, struct hand *hands, size_t n)
{
	struct jsl_seat **seats;
	size_t needed = 0;
	int err;

	for (size_t i = 0; i < n; i++)
		needed += needs_seat(&hands[i]);
	seats = calloc(3 * needed + 1, sizeof(struct jsl_seat *));
	if (seats == NULL)
		return -ENOMEM;
	free(s->seats);
	s->seats = seats;
	s->tree = seats + needed;
	err = seat_all(s, hands, n);
	plant_tree(s);
	return err;
}

/* If the caps leave instances over, the calls wait at workers that lack room (W8). */
static int deal(struct jsl_seating *s)
{
	size_t n = s->roster->workers.count;
	struct hand *hands = calloc(n + 1, sizeof(*hands));
	uint32_t left;
	int err;

	if (hands == NULL)
		return -ENOMEM;
	line_up(s, hands);
	left = give_out(hands, n, s->version.max_instances, JSL_RULE(W2_PASS));
	s->cramped = left > 0;
	give_out(hands, n, left, false);
	if (JSL_RULE(W26_STAY))
		honour_claims(hands, n);
	err = replace_seats(s, hands, n);
	free(hands);
	if (err == 0)
		s->edition = s->roster->edition;
	return err;
}

/* ---- the review, about once a second while there are calls ---- */

/*
 * A version is hot if its calls have waited for longer than a start takes, or have kept
 * more threads busy than its warm workers have cores.
 */
static bool is_hot(const struct jsl_seating *s, uint64_t elapsed_us)
{
	uint64_t cores = 0;

	for (size_t i = 0; i < s->n_seats; i++)
		if (s->seats[i]->warm && s->seats[i]->part > 0)
			cores += s->seats[i]->worker->cores;
	return cores > 0 && (s->queued_us > elapsed_us / (SECOND_US / START_US) ||
			     s->ran_us / cores > elapsed_us);
}

/* Invite a sleeper or else the first cold seat, unless a start is under way. */
static void invite(struct jsl_seating *s)
{
	struct jsl_seat *first = NULL;

	for (size_t i = s->n_seats; i-- > 0;) {
		struct jsl_seat *seat = s->seats[i];

		if (seat->part > 0 && jsl_seat_is_starting(seat))
			return;
		if (seat->warm || seat->kept || seat->part == 0 || seat->cap == 0)
			continue;
		if (seat->open > 0)
			return;
		if (first == NULL || first->sleeping == 0 || seat->sleeping > 0)
			first = seat;
	}
	if (first != NULL)
		first->invited = true;
}

/* The idle time of @seat has passed. A search will show whether it really sleeps. */
static void expire(struct jsl_seating *s, struct jsl_seat *seat)
{
	if (s->version.hibernate && seat->instances > 0) {
		seat->sleeping = 1;
		s->edition = 0;
	}
	seat->instances = seat->ready = seat->healthy = 0;
}

/* W26. A sleeper that no probe confirms must not keep calls from other workers. */
static void forget_sleeper(struct jsl_seating *s, struct jsl_seat *seat)
{
	if (seat->sleeping > 0)
		s->edition = 0;
	seat->sleeping = 0;
}

static void review_sleeper(struct jsl_seating *s, struct jsl_seat *seat, uint64_t now_us)
{
	uint64_t overdue_us = seat->probed_us + JSL_ROUTER_DOUBT_US;

	if (seat->sleeping == 0 || !seat->probing)
		return;
	if (now_us >= overdue_us)
		forget_sleeper(s, seat);
	else
		s->review_at_us = jsl_min(s->review_at_us, overdue_us);
}

static void review_seat(struct jsl_seating *s, struct jsl_seat *seat, uint64_t now_us)
{
	uint64_t seconds = (now_us - s->reviewed_us) / SECOND_US;

	seat->invited = false;
	if (now_us >= seat->stream_refusal_us + STREAM_REFUSAL_US)
		seat->stream_refusal = 0;
	seat->warm = now_us < seat->warm_until_us || (seat->warm && seat->detached > 0);
	if (!seat->warm && !seat->kept && seat->open == 0)
		expire(s, seat);
	review_sleeper(s, seat, now_us);
	if (seat->part > 0 && seat->instances > 0 && seat->healthy == 0)
		jsl_seating_probe(s, now_us, seat,
				  0); /* no call will show its recovery */
	seat->penalty_us = seconds < 32 ? seat->penalty_us >> seconds : 0;
	if (seat->penalty_us < START_US / 8)
		seat->penalty_us = 0;
	if (seat->open == 0) { /* no answer will bring news of the room */
		seat->window = places(s, seat->instances);
		seat->foreign = 0;
	}
	if (seat->closed_until_us > now_us) {
		s->review_at_us = jsl_min(s->review_at_us, seat->closed_until_us);
	} else if (seat->closed_until_us != 0) {
		seat->closed_until_us = 0;
		s->edition = 0;
	}
}

/*
 * W26. Another gateway may use an instance that is earlier in the order than a part of
 * this one. Without these probes both would keep theirs, and exceed max_instances.
 */
static void probe_passed_over(struct jsl_seating *s, uint64_t now_us)
{
	size_t with_part = 0;

	for (size_t i = 0; with_part < s->n_leaves; i++) {
		struct jsl_seat *seat = s->seats[i];

		if (seat->part > 0)
			with_part++;
		else if (seat->searched)
			jsl_seating_probe(s, now_us, seat, 0);
	}
}

static void lift_caps(struct jsl_seating *s)
{
	for (size_t i = 0; i < s->n_seats; i++)
		s->seats[i]->cap = NO_CAP;
	s->capped_at_us = 0;
	s->edition = 0;
}

/* The end of a closing brings a review forward. Only a whole second counts as a period.
 */
static void review(struct jsl_seating *s, uint64_t now_us)
{
	uint64_t caps_us = s->cramped ? CRAMPED_CAPS_US : CAPS_US;
	uint64_t elapsed_us = now_us - s->reviewed_us;
	bool whole = elapsed_us >= SECOND_US;

	s->review_at_us = (whole ? now_us : s->reviewed_us) + SECOND_US;
	for (size_t i = 0; i < s->n_seats; i++)
		review_seat(s, s->seats[i], now_us);
	if (s->capped_at_us != 0 && now_us >= s->capped_at_us + caps_us &&
	    JSL_RULE(W2_AGAIN))
		lift_caps(s);
	if (s->version.hibernate && JSL_RULE(W26_AGREE))
		probe_passed_over(s, now_us);
	if (whole) {
		/* A burst that is shorter than a start would only get a useless instance.
		 */
		s->hot_us = is_hot(s, elapsed_us) ? s->hot_us + elapsed_us : 0;
		if (s->hot_us >= s->startup_us && JSL_RULE(W2_HOT))
			invite(s);
		s->reviewed_us = now_us;
		s->queued_us = s->ran_us = 0;
	}
	rank_all(s);
}

/* ---- answers ---- */

/* W16. An instance stops once its successor is ready, so a search must ask again. */
static void outdate_probes(struct jsl_seating *s, const struct jsl_seat *vacated)
{
	for (size_t i = 0; i < s->n_seats; i++)
		if (s->seats[i] != vacated)
			s->seats[i]->outdated = true;
}

static void learn_room(struct jsl_seating *s, uint64_t now_us, struct jsl_seat *seat,
		       const struct jsl_message_answer *a)
{
	enum claim claim = claim_of(s, seat);

	if (seat->ready > 0 && a->ready == 0 && JSL_RULE(W2_OUTDATED))
		outdate_probes(s, seat);
	seat->heard_us = now_us;
	seat->instances = a->instances;
	seat->ready = a->ready;
	seat->healthy = JSL_RULE(W2_HEALTHY) ? a->healthy : a->ready;
	/* W26. A new sleeper shows that the worker has had room since its refusal. */
	if (seat->cap == 0 && a->sleeping > seat->sleeping)
		seat->cap = 1;
	seat->sleeping = a->sleeping;
	if (claim_of(s, seat) != claim)
		s->edition = 0;
	if (a->ready > 0 || a->sleeping > 0)
		s->startup_us = jsl_max(a->startup_ms * UINT64_C(1000), START_US);
	seat->window = (uint32_t)jsl_min((uint64_t)seat->open + a->room,
					 places(s, a->instances));
	seat->warm = a->instances > 0;
	seat->foreign = seat->warm ? places(s, a->instances) - seat->window : 0;
	seat->warm_until_us =
		seat->warm ? now_us + s->version.idle_ms * UINT64_C(1000) : 0;
	if (a->instances > seat->cap) {
		seat->cap = a->instances;
		s->edition = 0;
	}
}

/* The calls of other gateways keep the cores busy too, in proportion to their number. */
static void learn_run(struct jsl_seating *s, const struct jsl_seat *seat,
		      const struct jsl_message_answer *a)
{
	uint64_t us = jsl_max(jsl_min(a->result.run_us, TIME_MAX_US), 1);

	s->run_us = s->run_us == 0 ? us : (7 * s->run_us + us + 7) / 8;
	s->ran_us += us + us / (seat->open + 1) * jsl_min(seat->foreign, FOREIGN_MAX);
	s->queued_us += jsl_min(a->queue_us, TIME_MAX_US);
}

/* The duration of a call with a stream depends on its client, so it predicts nothing. */
static void learn_success(struct jsl_seating *s, const struct jsl_router_call *c,
			  const struct jsl_message_answer *a)
{
	if ((c->stream == NULL && a->result.stream == NULL) || !JSL_RULE(W20_ESTIMATE))
		learn_run(s, c->seat, a);
	if (c->handshake)
		c->seat->stream_refusal = 0;
	c->seat->penalty_us = 0;
	c->seat->pause_us = 0;
}

static void penalize(struct jsl_seat *seat, uint64_t waited_us)
{
	uint64_t us = jsl_max(jsl_min(waited_us, TIME_MAX_US), START_US);

	seat->penalty_us = jsl_max(seat->penalty_us, 2 * us);
}

static void close_seat(struct jsl_seating *s, uint64_t now_us, struct jsl_seat *seat)
{
	if (seat->closed_until_us != 0 || !JSL_RULE(W2_CLOSE))
		return;
	/* Calls have no other worker than that of a volume, whose lease may return soon.
	 */
	seat->pause_us = jsl_min(jsl_max(2 * seat->pause_us, PAUSE_MIN_US),
				 jsl_seating_is_pinned(s) ? SECOND_US : PAUSE_MAX_US);
	seat->closed_until_us = now_us + seat->pause_us;
	s->review_at_us = jsl_min(s->review_at_us, seat->closed_until_us);
	s->edition = 0;
}

static void learn_refusal(struct jsl_seating *s, uint64_t now_us, struct jsl_seat *seat,
			  const struct jsl_message_answer *a)
{
	if (a->refusal == JSL_REFUSAL_NOT_READY)
		return;
	if (a->refusal == JSL_REFUSAL_NO_STREAMS ||
	    a->refusal == JSL_REFUSAL_STREAMS_SOON) {
		seat->stream_refusal = a->refusal;
		seat->stream_refusal_us = now_us;
		return;
	}
	if (a->refusal != JSL_REFUSAL_BUSY && a->refusal != JSL_REFUSAL_NO_ROOM) {
		close_seat(s, now_us, seat);
		return;
	}
	if (JSL_RULE(W2_BUSY))
		penalize(seat, a->queue_us);
	if (a->refusal == JSL_REFUSAL_NO_ROOM && a->instances < seat->cap) {
		seat->cap = a->instances;
		s->capped_at_us = now_us;
		s->edition = 0;
	}
}

void jsl_seating_enter(struct jsl_seating *s, struct jsl_seat *seat)
{
	seat->open++;
	seat->invited = false;
	rank(s, seat);
}

void jsl_seating_leave(struct jsl_seating *s, uint64_t now_us,
		       const struct jsl_router_call *c,
		       const struct jsl_message_answer *answer)
{
	struct jsl_seat *seat = c->seat;

	seat->open--;
	if (answer != NULL)
		learn_room(s, now_us, seat, answer);
	if (answer != NULL && answer->kind == JSL_ANSWER_REFUSED)
		learn_refusal(s, now_us, seat, answer);
	else if (answer != NULL &&
		 (answer->kind == JSL_ANSWER_ANSWERED || answer->result.run_us > 0))
		learn_success(s, c, answer);
	rank(s, seat);
}

void jsl_seating_open_stream(struct jsl_seating *s, uint64_t now_us,
			     const struct jsl_router_call *c,
			     const struct jsl_message_answer *head)
{
	if (s->version.server) {
		c->seat->open--;
		c->seat->detached++;
	}
	learn_room(s, now_us, c->seat, head);
	learn_success(s, c, head);
	rank(s, c->seat);
}

void jsl_seating_close_stream(struct jsl_seating *s, struct jsl_seat *seat)
{
	if (seat->detached > 0)
		seat->detached--;
	else
		seat->open--;
	rank(s, seat);
}

void jsl_seating_shun(struct jsl_seating *s, struct jsl_seat *seat)
{
	penalize(seat, 0);
	rank(s, seat);
}

/* ---- probes ---- */

void jsl_seating_probe(struct jsl_seating *s, uint64_t now_us, struct jsl_seat *seat,
		       uint32_t wanted)
{
	if (seat->probing || !jsl_roster_takes_probes(seat->worker) ||
	    (now_us < seat->next_probe_us && wanted <= seat->wanted && !seat->outdated))
		return;
	seat->probing = true;
	seat->outdated = false;
	seat->wanted = wanted;
	seat->probed_us = now_us;
	jsl_list_push_back(&s->roster->probes, &seat->due);
}

static struct jsl_seat *seat_of(const struct jsl_seating *s, uint64_t worker)
{
	for (size_t i = 0; i < s->n_seats; i++)
		if (s->seats[i]->worker->id == worker)
			return s->seats[i];
	return NULL;
}

void jsl_seating_probed(struct jsl_seating *s, uint64_t now_us, uint64_t worker,
			const struct jsl_message_answer *answer)
{
	struct jsl_seat *seat = seat_of(s, worker);
	uint64_t heard_us;

	if (seat == NULL)
		return;
	jsl_list_remove(&seat->due);
	seat->probing = false;
	seat->next_probe_us = now_us + PROBE_GAP_US;
	s->roster->news = true;
	if (answer == NULL) {
		forget_sleeper(s, seat);
		return;
	}
	heard_us = seat->heard_us;
	learn_room(s, now_us, seat, answer);
	if (answer->kind == JSL_ANSWER_REFUSED)
		learn_refusal(s, now_us, seat, answer);
	if (seat->outdated) /* this reply must not end a search */
		seat->heard_us = heard_us;
	rank(s, seat);
}

/* ---- the seating ---- */

struct jsl_seat *jsl_seating_best(struct jsl_seating *s, uint64_t now_us)
{
	if (now_us >= s->review_at_us)
		review(s, now_us);
	if (s->edition != s->roster->edition && deal(s) < 0)
		return NULL;
	return s->n_leaves > 0 ? s->tree[1] : NULL;
}

struct jsl_seat *jsl_seating_sleeper(const struct jsl_seating *s)
{
	struct jsl_seat *found = NULL;

	for (size_t i = 0; i < s->n_seats; i++) {
		struct jsl_seat *seat = s->seats[i];

		if (claim_of(s, seat) != SLEEPING || !seat->usable ||
		    seat->worker->draining || seat->penalty_us > 0)
			continue;
		if (found == NULL)
			found = seat;
		else if (seat->part > 0)
			found = jsl_seat_better(found, seat);
	}
	return found;
}

void jsl_seating_describe(struct jsl_seating *s,
			  const struct jsl_version_settings *version)
{
	uint32_t max_instances = version->worker != 0 ? 1 : version->max_instances;

	if (max_instances != s->version.max_instances ||
	    version->min_instances != s->version.min_instances ||
	    version->hibernate != s->version.hibernate ||
	    version->worker != s->version.worker || version->needs != s->version.needs ||
	    version->rollout != s->version.rollout)
		s->edition = 0;
	s->roster->news |= version->worker != s->version.worker;
	s->version = *version;
	s->version.max_instances = max_instances;
	s->version.jdk = s->jdk;
}

struct jsl_seating *jsl_seating_new(struct jsl_roster *roster, uint64_t now_us,
				    const struct jsl_version_settings *version)
{
	const char *jdk = version->jdk != NULL ? version->jdk : "";
	size_t size = strlen(jdk) + 1;
	struct jsl_seating *s = calloc(1, sizeof(*s) + size);

	if (s == NULL)
		return NULL;
	memcpy(s->jdk, jdk, size);
	s->roster = roster;
	s->startup_us = START_US;
	s->reviewed_us = now_us;
	s->review_at_us = now_us + SECOND_US;
	jsl_list_init(&s->idle);
	jsl_seating_describe(s, version);
	return s;
}

void jsl_seating_free(struct jsl_seating *s)
{
	for (size_t i = 0; i < s->n_seats; i++)
		seat_free(s, s->seats[i]);
	free(s->seats);
	free(s);
}

const char *jsl_seating_check(const struct jsl_seating *s)
{
	bool current = s->edition == s->roster->edition;
	uint64_t parts = 0, open = 0;

	for (size_t i = 0; i < s->n_seats; i++) {
		struct jsl_seat *seat = s->seats[i];

		if (i > 0 && s->seats[i - 1]->score <= seat->score)
			return "the seats are out of order";
		if (seat->part > 0 && jsl_seat_better(seat, s->tree[1]) != s->tree[1])
			return "the tree hides a better seat";
		if (seat->part > 0 && current && !jsl_roster_is_usable(seat->worker))
			return "an unusable worker has a part";
		if (seat->usable && current && jsl_seating_is_pinned(s) &&
		    seat->worker->id != s->version.worker)
			return "a worker without the volume may get calls";
		parts += seat->part;
		open += seat->open + seat->detached;
	}
	if (current && parts != 0 && parts != s->version.max_instances)
		return "the parts do not add up to max_instances";
	return open <= s->calls ? NULL : "the seats have more calls than their version";
}
