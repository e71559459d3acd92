/* SPDX-License-Identifier: BSD-2-Clause */
/* Eviction and expiry of jobs; see capacity.h. */

#include <inttypes.h>

#include "app/store/capacity.h"
#include "app/store/store_int.h"

/* Percent of the capacity. */
enum { EVICT_AT = 90, UNFINISHED_MAX = 75, CATALOG_MAX = 25 };

#define BATCH_MAX 1000 /* ids of one DELETE */
/* A job stays so long after its keep_ms and after the start of a session, so that its
 * submitter can read it. */
#define GRACE_MS  1000
#define SWEEP_MS  1000	/* between two sweeps */
#define SWEEP_MAX 20000 /* jobs of one sweep */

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
		JSL_STORE_SET(&c, automatic, true);
	jsl_store__append(s, &c, NULL);
	b->n = 0;
}

/* Returns false if a DELETE of the job is pending already. */
static bool delete_job(struct jsl_store *s, struct batch *b, struct jsl_state_job *stored)
{
	if (stored->pending_delete)
		return false;
	jsl_state_set_pending_delete(&s->state, stored, true);
	b->ids[b->n++] = stored->job->id;
	if (b->n == BATCH_MAX)
		flush(s, b);
	return true;
}

/* ---- expiry ---- */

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
		(void)delete_job(s, &b, jsl_order_at(o, i));
	flush(s, &b);
}

/* ---- eviction ---- */

static uint64_t percent(const struct jsl_store *s, unsigned n)
{
	return s->opts.max_bytes * n / 100;
}

/* The size of the state after all commands of the outbox. */
static uint64_t used(const struct jsl_store *s)
{
	uint64_t bytes = jsl_state_bytes(&s->state) - s->state.jobs.pending_delete_bytes;

	return JSL_RULE(S15) ? bytes + s->outbox.reserved : bytes;
}

static uint64_t evictable(const struct jsl_state_jobs *jobs)
{
	return jobs->ended_bytes - jobs->pending_delete_bytes;
}

/* The jobs of the owner with the most bytes for its share. NULL: no job is evictable. */
static const struct jsl_state_jobs *find_victim(const struct jsl_state *st)
{
	const struct jsl_state_jobs *victim = NULL;
	uint64_t most = 0;

	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);
		const struct jsl_state_jobs *jobs = &owner->jobs;
		uint64_t bytes =
			(jobs->bytes - jobs->pending_delete_bytes) / owner->key->share;

		if (evictable(jobs) > 0 && bytes >= most) {
			victim = jobs;
			most = bytes;
		}
	}
	return victim;
}

/* Each round frees a thousandth of the capacity, so that few submissions need a
 * DELETE. */
static void evict(struct jsl_store *s, uint64_t wanted)
{
	const struct jsl_state_jobs *jobs;
	struct batch b;

	b.n = 0;
	while (used(s) + wanted > percent(s, EVICT_AT) &&
	       (jobs = find_victim(&s->state)) != NULL) {
		uint64_t enough = jobs->pending_delete_bytes + s->opts.max_bytes / 1000;

		for (size_t i = 0;
		     i < jobs->by_end_seq.n && jobs->pending_delete_bytes <= enough; i++)
			if (delete_job(s, &b, jsl_order_at(&jobs->by_end_seq, i)))
				s->stats.evicted++;
	}
	flush(s, &b);
}

uint64_t jsl_store__evict_for_result(struct jsl_store *s, uint64_t wanted)
{
	evict(s, wanted);
	return used(s) < s->opts.max_bytes ? jsl_min(wanted, s->opts.max_bytes - used(s))
					   : 0;
}

bool jsl_store__admit(struct jsl_store *s, struct jsl_store_waiter *w, uint64_t cost,
		      bool catalog)
{
	uint64_t pinned = used(s) - evictable(&s->state.jobs);
	uint64_t catalog_bytes = s->state.catalog_bytes + s->outbox.catalog_reserved;
	uint64_t most = percent(s, catalog ? CATALOG_MAX : UNFINISHED_MAX);

	if (cost > most)
		jsl_store__refuse(s, w, STORE__CODE__TOO_LARGE,
				  "the request needs %" PRIu64
				  " bytes in the store; journal-mb allows %" PRIu64,
				  cost, most);
	else if (s->outbox.bytes > JSL_STORE_BACKLOG_MAX)
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "the disks of the voters are behind");
	else if (catalog && catalog_bytes + cost > most)
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "functions and keys may use %" PRIu64
				  " bytes, a quarter of journal-mb; delete some",
				  most);
	else if (pinned + cost > percent(s, catalog ? EVICT_AT : UNFINISHED_MAX))
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "unfinished jobs fill the store (journal-mb); try "
				  "again when some have ended");
	else
		evict(s, cost);
	return !w->replied;
}
