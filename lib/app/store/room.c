/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Keeps the state within its size (S15), and deletes jobs whose keep_ms is over. The sums
 * count commands that are not applied yet. A DELETE is appended before the command that
 * needs its room, so the bound holds at each entry.
 */

#include <inttypes.h>

#include "app/store/store_int.h"
#include "base/util.h"

/* Percents of max_bytes. Unfinished jobs leave room for results, which would otherwise be
 * deleted as soon as they are there. */
enum { EVICT_AT = 90, UNFINISHED_MAX = 75, CATALOG_MAX = 25 };

#define BATCH_MAX 1000 /* ids of one DELETE */
/* A job outlasts its keep_ms and the start of a session, so that its submitter can read
 * it. */
#define GRACE_MS  1000
#define SWEEP_MS  1000
#define SWEEP_MAX 20000 /* jobs at a time */

struct batch {
	ProtobufCBinaryData ids[BATCH_MAX];
	size_t n;
};

static void flush(struct jsl_store *s, struct batch *b)
{
	Store__Command c = STORE__COMMAND__INIT;

	if (b->n == 0)
		return;
	c.kind = STORE__COMMAND__KIND__DELETE;
	c.ids = b->ids;
	c.n_ids = b->n;
	if (s->state.format >= JSL_STORE_FORMAT_0_3)
		JSL_STORE_SET(&c, unasked, true);
	jsl_store__append(s, &c, (struct jsl_store_pending){0});
	b->n = 0;
}

static void doom(struct jsl_store *s, struct batch *b, struct jsl_state_job *job)
{
	if (job->doomed)
		return;
	jsl_state_set_doomed(&s->state, job, true);
	b->ids[b->n++] = job->record->id;
	if (b->n == BATCH_MAX)
		flush(s, b);
}

/* ---- by age ---- */

uint64_t jsl_store__sweep_due(const struct jsl_store *s)
{
	uint64_t at = jsl_order_key(&s->state.expiries, 0);

	if (at == UINT64_MAX)
		return at;
	at = jsl_max(at, s->session.opened_at) + jsl_store__timeout(s, GRACE_MS);
	return jsl_max(at, s->session.swept_at + SWEEP_MS);
}

void jsl_store__sweep(struct jsl_store *s)
{
	const struct jsl_order *o = &s->state.expiries;
	uint64_t now = jsl_store__now(s), grace = jsl_store__timeout(s, GRACE_MS);
	struct batch b;

	if (now < jsl_store__sweep_due(s))
		return;
	s->session.swept_at = now;
	b.n = 0;
	for (size_t i = 0; i < SWEEP_MAX && jsl_order_key(o, i) <= now - grace; i++)
		doom(s, &b, jsl_order_at(o, i));
	flush(s, &b);
}

/* ---- for room ---- */

static uint64_t percent(const struct jsl_store *s, unsigned n)
{
	return s->opts.max_bytes * n / 100;
}

static uint64_t used(const struct jsl_store *s)
{
	const struct jsl_state *st = &s->state;

	return st->jobs.bytes - st->jobs.doomed_bytes + st->catalog_bytes +
	       s->outbox.room;
}

/* The client with ended jobs that has the most bytes for its share, or NULL. */
static const struct jsl_state_client *find_largest(const struct jsl_state *st)
{
	const struct jsl_state_client *largest = NULL;
	uint64_t most = 0;

	for (size_t i = 0; i < st->clients.n; i++) {
		const struct jsl_state_client *c = jsl_order_at(&st->clients, i);
		uint64_t bytes = (c->jobs.bytes - c->jobs.doomed_bytes) / c->key->share;

		if (c->jobs.ended_bytes > c->jobs.doomed_bytes && bytes >= most) {
			largest = c;
			most = bytes;
		}
	}
	return largest;
}

/* Each turn frees a thousandth of the store, so that few submissions need a DELETE. */
static void evict(struct jsl_store *s, uint64_t wanted)
{
	const struct jsl_state_client *c;
	struct batch b;

	b.n = 0;
	while (used(s) + wanted > percent(s, EVICT_AT) &&
	       (c = find_largest(&s->state)) != NULL) {
		uint64_t enough = c->jobs.doomed_bytes + s->opts.max_bytes / 1000;

		for (size_t i = 0;
		     i < c->jobs.by_mark.n && c->jobs.doomed_bytes <= enough; i++) {
			struct jsl_state_job *job = jsl_order_at(&c->jobs.by_mark, i);

			s->stats.evicted += !job->doomed;
			doom(s, &b, job);
		}
	}
	flush(s, &b);
}

uint64_t jsl_store__room_for(struct jsl_store *s, uint64_t wanted)
{
	evict(s, wanted);
	return jsl_min(wanted, s->opts.max_bytes - jsl_min(used(s), s->opts.max_bytes));
}

bool jsl_store__admit(struct jsl_store *s, struct jsl_store_waiter *w, uint64_t cost,
		      bool catalog)
{
	const struct jsl_state *st = &s->state;
	uint64_t fixed = used(s) - (st->jobs.ended_bytes - st->jobs.doomed_bytes);
	uint64_t most = percent(s, catalog ? CATALOG_MAX : UNFINISHED_MAX);

	if (cost > most)
		jsl_store__refuse(s, w, STORE__CODE__TOO_LARGE,
				  "the request needs %" PRIu64
				  " bytes in the store; journal-mb allows %" PRIu64,
				  cost, most);
	else if (s->outbox.bytes > JSL_STORE_BACKLOG_MAX)
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "the disks of the voters are behind");
	else if (catalog && st->catalog_bytes + s->outbox.catalog_room + cost > most)
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "functions and keys may use %" PRIu64
				  " bytes, a quarter of journal-mb; delete some",
				  most);
	else if (fixed + cost > percent(s, catalog ? EVICT_AT : UNFINISHED_MAX))
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "unfinished jobs fill the store (journal-mb); try "
				  "again when some have ended");
	else
		evict(s, cost);
	return !w->answered;
}
