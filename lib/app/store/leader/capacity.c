/* SPDX-License-Identifier: BSD-2-Clause */
/* Expiry, eviction and admission; see capacity.h. */

#include <inttypes.h>

#include "app/store/leader/capacity.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/jobs.h"
#include "app/store/objects/rows.h"

/* Percent of the capacity. */
enum { EVICT_AT = 90, UNFINISHED_MAX = 75, CATALOG_MAX = 25, ROWS_MAX = 25 };
enum { UNFINISHED_RESERVE = 10, CATALOG_RESERVE = 5 };

/* The default rooms of a key are these fractions of the capacity. */
enum { JOBS_PART = 8, FUNCTIONS_PART = 16 };

#define ROWS_PART 16 /* the room for rows is this fraction of the room for jobs */

/* With more bytes than these in the outbox, one key and all keys have to wait. A further
 * request of the largest size still leaves space for the others. */
#define KEY_BACKLOG_MAX	 (JSL_STORE_BACKLOG_MAX / 2)
#define KEYS_BACKLOG_MAX (JSL_STORE_BACKLOG_MAX / 4 * 3)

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

uint64_t jsl_store__jobs_room(const Store__ApiKey *key, uint64_t max_bytes)
{
	return key->jobs_mb != 0 ? (uint64_t)key->jobs_mb << 20 : max_bytes / JOBS_PART;
}

uint64_t jsl_store__functions_room(const Store__ApiKey *key, uint64_t max_bytes)
{
	return key->functions_mb != 0 ? (uint64_t)key->functions_mb << 20
				      : max_bytes / FUNCTIONS_PART;
}

/* A low jobs_mb only slows a student down, but a low room for rows would shut it out. */
uint64_t jsl_store__rows_room(const Store__ApiKey *key, uint64_t max_bytes)
{
	return jsl_max(jsl_store__jobs_room(key, max_bytes), max_bytes / JOBS_PART) /
	       ROWS_PART;
}

/* The jobs of the owner with the most bytes for its share. Owners whose results exceed
 * their room come first. NULL: no job is evictable. */
static const struct jsl_state_jobs *find_victim(const struct jsl_store *s)
{
	const struct jsl_state_jobs *victim = NULL;
	uint64_t most = 0;

	for (size_t i = 0; i < s->state.owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&s->state.owners, i);
		const struct jsl_state_jobs *jobs = &owner->jobs;
		uint64_t weight =
			(jobs->bytes - jobs->pending_delete_bytes) / owner->key->share;

		if (evictable(jobs) >
			    jsl_store__jobs_room(owner->key, s->opts.max_bytes) &&
		    JSL_RULE(S22_RESULTS))
			weight += s->opts.max_bytes;
		if (evictable(jobs) > 0 && weight >= most) {
			victim = jobs;
			most = weight;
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
	       (jobs = find_victim(s)) != NULL) {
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

/* ---- admission ---- */

/* The time until the delayed jobs of @a leave @cost bytes of @room. */
static uint64_t delayed_ms(const struct jsl_store *s, const struct jsl_store_account *a,
			   uint64_t cost, uint64_t room)
{
	uint64_t now = jsl_store__now(s);

	if (cost > room)
		return JSL_STORE_FUTILE_MS;
	for (size_t i = a->delayed.n; i-- > 0;) {
		const struct jsl_store_task *t = jsl_order_at(&a->delayed, i);

		cost += t->stored->cost;
		if (cost > room)
			return jsl_max(t->job->ready_at, now) - now;
	}
	return 0;
}

/* Refuses @w if its key has no room left. */
static void check_key(struct jsl_store *s, struct jsl_store_waiter *w,
		      const struct jsl_store_context *c)
{
	const struct jsl_state_owner *o = w->caller;
	uint64_t jobs =
		jsl_state_apparent_unfinished_bytes(&o->jobs) + o->pending.job_cost;
	uint64_t functions = o->function_bytes + o->pending.catalog_cost;
	uint64_t jobs_room = jsl_store__jobs_room(o->key, s->opts.max_bytes);
	uint64_t functions_room = jsl_store__functions_room(o->key, s->opts.max_bytes);

	if (c->catalog && functions + c->reserved > functions_room &&
	    JSL_RULE(S22_FUNCTIONS))
		jsl_store__refuse_quota(
			s, w, "functions_mb", JSL_STORE_FUTILE_MS,
			"the functions of this key use %" PRIu64 " of %" PRIu64
			" bytes, and this one needs %" PRIu64
			"; delete some, or ask an administrator to raise functions_mb",
			functions, functions_room, c->reserved);
	else if (!c->catalog && jobs + c->reserved > jobs_room && JSL_RULE(S22_JOBS))
		jsl_store__refuse_quota(
			s, w, "jobs_mb",
			delayed_ms(s, c->account, c->reserved, jobs_room),
			"the unfinished jobs of this key use %" PRIu64 " of %" PRIu64
			" bytes, and this one needs %" PRIu64
			"; wait or cancel some, or ask an administrator to raise jobs_mb",
			jobs, jobs_room, c->reserved);
}

/* Refuses @w if too many bytes wait for the disks. */
static void check_backlog(struct jsl_store *s, struct jsl_store_waiter *w,
			  bool bounds_key)
{
	bool admin = jsl_state_is_admin(w->caller);

	if (bounds_key && w->caller->pending.bytes > KEY_BACKLOG_MAX &&
	    JSL_RULE(S22_BACKLOG))
		jsl_store__refuse_quota(
			s, w, "backlog", 0,
			"over %u MiB of this key are on their way to the disks; send "
			"fewer large requests at a time",
			KEY_BACKLOG_MAX >> 20);
	else if (s->outbox.bytes > (admin ? JSL_STORE_BACKLOG_MAX : KEYS_BACKLOG_MAX))
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "the disks of the voters are behind");
}

/* A part of the capacity that keys share. Its sizes include the new command. */
struct pool {
	unsigned max, reserve; /* percent */
	uint64_t used;
	uint64_t own; /* the part of `used` that the caller has, if it is an administrator
		       */
};

/* The reserve holds even if keys have filled the pool under an earlier release. */
static bool fits(const struct jsl_store *s, bool admin, struct pool p)
{
	if (!admin)
		return p.used <=
		       percent(s, p.max - (JSL_RULE(S22_RESERVE) ? p.reserve : 0));
	return p.used <= percent(s, p.max) ||
	       (p.own <= percent(s, p.reserve) && JSL_RULE(S22_RESERVE));
}

static struct pool catalog_pool(const struct jsl_store *s,
				const struct jsl_state_owner *o, uint64_t cost)
{
	uint64_t keys =
		(s->state.owners.n - 1) * JSL_STATE_KEY_COST + s->state.grant_bytes;

	return (struct pool){CATALOG_MAX, CATALOG_RESERVE,
			     s->state.catalog_bytes + s->outbox.catalog_reserved + cost,
			     keys + o->function_bytes + o->pending.catalog_cost + cost};
}

/* All that cannot be evicted. */
static struct pool pinned_pool(const struct jsl_store *s, const struct jsl_state_owner *o,
			       uint64_t cost)
{
	return (struct pool){UNFINISHED_MAX, UNFINISHED_RESERVE,
			     used(s) - evictable(&s->state.jobs) + cost,
			     jsl_state_unfinished_bytes(&o->jobs) + o->pending.job_cost +
				     cost};
}

/* Refuses @w if all owners together leave no space for it. */
static void check_store(struct jsl_store *s, struct jsl_store_waiter *w,
			const struct jsl_store_context *c)
{
	struct pool pinned = pinned_pool(s, w->caller, c->reserved);
	bool admin = jsl_state_is_admin(w->caller);

	if (c->catalog && !fits(s, admin, catalog_pool(s, w->caller, c->reserved)))
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "functions and keys may use %" PRIu64
				  " bytes, a %s of journal-mb; delete some",
				  percent(s, CATALOG_MAX - (admin ? 0 : CATALOG_RESERVE)),
				  admin ? "quarter" : "fifth");
	else if (pinned.used > percent(s, EVICT_AT) ||
		 (!(admin && c->catalog) && !fits(s, admin, pinned)))
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "unfinished jobs fill the store (journal-mb); try "
				  "again when some have ended");
}

/* S14: the first copy of a repeated RPC has passed the bounds of its key. */
static bool has_bounds_of_key(const struct jsl_store *s, const struct jsl_store_waiter *w)
{
	bool passed = w->rpc->repeated && w->rpc->id.len == JSL_STORE_ID_LEN &&
		      jsl_store__is_submitting(s, w->rpc->id.data);

	return !jsl_state_is_admin(w->caller) && !passed;
}

bool jsl_store__admit_without_room(struct jsl_store *s, struct jsl_store_waiter *w)
{
	check_backlog(s, w, has_bounds_of_key(s, w));
	return !w->replied;
}

static bool fits_own_rows(const struct jsl_store *s, const struct jsl_state_owner *o,
			  uint64_t growth)
{
	return o->row_bytes + o->pending.row_cost + growth <=
		       jsl_store__rows_room(o->key, s->opts.max_bytes) ||
	       !JSL_RULE(S33_ROOM);
}

static bool fits_all_rows(const struct jsl_store *s, uint64_t growth)
{
	return s->state.row_bytes + s->outbox.row_cost + growth <= percent(s, ROWS_MAX) ||
	       !JSL_RULE(S33_POOL);
}

/* Refuses @w unless a row of its key may grow by @growth bytes. */
static void check_rows(struct jsl_store *s, struct jsl_store_waiter *w, uint64_t growth)
{
	const struct jsl_state_owner *o = w->caller;
	uint64_t room = jsl_store__rows_room(o->key, s->opts.max_bytes);
	uint64_t rows = o->row_bytes + o->pending.row_cost;

	if (!fits_own_rows(s, o, growth))
		jsl_store__refuse_quota(
			s, w, "rows",
			o->row_bytes + growth > room ? JSL_STORE_FUTILE_MS : 0,
			"tasks keep %" PRIu64 " of %" PRIu64
			" bytes of this key's sources, and this job needs %" PRIu64
			" more; send smaller sources, or ask an administrator to raise "
			"jobs_mb or to delete old tasks",
			rows, room, growth);
	else if (!fits_all_rows(s, growth))
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "the results of tasks may use %" PRIu64
				  " bytes, a quarter of journal-mb; ask an administrator "
				  "to raise it or to delete old tasks",
				  percent(s, ROWS_MAX));
}

/* The bytes that @job may take from the attempts that its row keeps. In an outdated row,
 * nobody knows yet which of them is the best. */
static uint64_t reusable_bytes(const struct jsl_state *st, const Store__Job *job)
{
	const struct jsl_state_row *row = jsl_rows_find(st, job->function, job->owner);

	if (row == NULL || (st->format >= JSL_STORE_FORMAT_0_4 &&
			    jsl_rows_is_outdated(row, job->version)))
		return 0;
	return row->meta->cost;
}

/* The context gets the whole cost, because an END in the outbox may shrink the row. */
bool jsl_store__admit_row(struct jsl_store *s, struct jsl_store_waiter *w,
			  Store__Job *job, struct jsl_store_context *context)
{
	uint64_t has = reusable_bytes(&s->state, job);

	context->row_cost = jsl_rows_cost(job, w->rpc->request.len);
	context->reserved += JSL_RULE(S33_CAPACITY) ? context->row_cost : 0;
	if (fits_own_rows(s, w->caller, context->row_cost) &&
	    fits_all_rows(s, context->row_cost) &&
	    jsl_store__raise_format(s, JSL_STORE_FORMAT_0_4))
		JSL_STORE_SET(job, extends_row, true);
	else if (context->row_cost > has && has_bounds_of_key(s, w))
		check_rows(s, w, context->row_cost - has);
	return !w->replied;
}

bool jsl_store__admit(struct jsl_store *s, struct jsl_store_waiter *w,
		      const struct jsl_store_context *context)
{
	uint64_t most = percent(s, context->catalog ? CATALOG_MAX : UNFINISHED_MAX);
	bool bounds_key = has_bounds_of_key(s, w) && context->files.files == 0;

	if (context->reserved > most)
		jsl_store__refuse(s, w, STORE__CODE__TOO_LARGE,
				  "the request needs %" PRIu64
				  " bytes in the store; journal-mb allows %" PRIu64,
				  context->reserved, most);
	else if (bounds_key)
		check_key(s, w, context);
	if (!w->replied)
		check_backlog(s, w, bounds_key);
	if (!w->replied)
		check_store(s, w, context);
	if (!w->replied)
		evict(s, context->reserved);
	return !w->replied;
}
