/* SPDX-License-Identifier: BSD-2-Clause */
/* Commands on their way into the journal, and store time; see outbox.h. */

#include "app/store/leader/store_int.h"
#include "app/store/objects/jobs.h"
#include "app/store/objects/listings.h"

/* Bytes in the journal at a time. With 8 MiB, the leader's disk would look slow (L11). */
#define SENT_MAX (2u << 20)
#define RETRY_MS 100 /* after the journal has refused an append */
/* The longest time between two commands. A restart of all voters loses this much. */
#define TICK_MS 60000
/* A restarted voter does not know the age of its commands, and may be the next leader. So
 * it gets a new command soon. */
#define TICK_AFTER_JOIN_MS 1000
/* An older last command means an outage. Store time stands still for the rest of it, so
 * that jobs do not expire while no worker can run them. */
#define AGE_MAX_MS 120000

struct pending {
	struct jsl_list list;
	struct jsl_blob *data;
	uint64_t ticket, session;
	struct jsl_store_context context;
};

static struct pending *pending_of(const struct jsl_list *it)
{
	return it != NULL ? jsl_container_of(it, struct pending, list) : NULL;
}

/* Adds @p to the sums of the outbox and of its owner; with a @sign of -1, subtracts it.
 */
static void count(struct jsl_store *s, const struct pending *p, int sign)
{
	struct jsl_state_owner *owner = jsl_order_get(&s->state.owners, p->context.owner);
	uint64_t bytes = (uint64_t)sign * jsl_blob_len(p->data);
	uint64_t cost = (uint64_t)sign * p->context.reserved;
	uint64_t row_cost =
		JSL_RULE(S33_OUTBOX) ? (uint64_t)sign * p->context.row_cost : 0;
	struct jsl_files_usage files = {(uint64_t)sign * p->context.files.files,
					(uint64_t)sign * p->context.files.bytes};

	s->outbox.bytes += bytes;
	s->outbox.reserved += cost;
	s->outbox.catalog_reserved += p->context.catalog ? cost : 0;
	s->outbox.row_cost += row_cost;
	s->outbox.files = jsl_files_sum(s->outbox.files, files);
	if (owner == NULL || !JSL_RULE(S22_OUTBOX))
		return;
	owner->pending.files = jsl_files_sum(owner->pending.files, files);
	if (p->context.only_files)
		return;
	owner->pending.bytes += bytes;
	owner->pending.row_cost += row_cost;
	if (p->context.catalog)
		owner->pending.catalog_cost += cost;
	else
		owner->pending.job_cost += cost;
}

void jsl_store__append(struct jsl_store *s, Store__Command *c,
		       const struct jsl_store_context *context)
{
	struct jsl_store_outbox *o = &s->outbox;
	struct pending *p = jsl_store__alloc(s, 1, sizeof(*p));

	if (p == NULL)
		return;
	c->epoch = o->epoch;
	c->ticket = p->ticket = ++o->last_ticket;
	c->now_at = o->appended_at = jsl_store__now(s);
	c->wall = s->time.wall_ms;
	JSL_STORE_SET(c, clock, s->opts.clock);
	JSL_STORE_SET(c, clock_us, s->time.now_us);
	if (context != NULL)
		p->context = *context;
	p->session = s->session.number;
	p->data = jsl_store__need(s, jsl_store_pack(&c->base));
	jsl_list_push_back(&o->unsent, &p->list);
	o->node_joined = false;
	count(s, p, 1);
}

static void drop(struct jsl_store *s, struct pending *p)
{
	count(s, p, -1);
	s->outbox.done_ticket = p->ticket;
	jsl_list_remove(&p->list);
	jsl_blob_unref(p->data);
	free(p);
}

static bool has_submit(const struct jsl_list *list, const uint8_t *id)
{
	jsl_list_foreach (it, list)
		if (jsl_key_equal(pending_of(it)->context.id, jsl_key_bytes(id)))
			return true;
	return false;
}

bool jsl_store__is_submitting(const struct jsl_store *s, const uint8_t *id)
{
	return JSL_RULE(S14_OUTBOX) &&
	       (has_submit(&s->outbox.sent, id) || has_submit(&s->outbox.unsent, id));
}

/* The latest time at which @c can have been made. A command has the exact time only for
 * the clock of its leader. That voter can use it after a restart, too. */
static uint64_t made_us(const struct jsl_store *s, const Store__Command *c)
{
	bool same_clock = c->clock == s->opts.clock || !JSL_RULE(S5_CLOCK);

	if (c->clock == 0 || !same_clock || !JSL_RULE(S5_RESTART))
		return s->time.now_us;
	return jsl_min(c->clock_us, s->time.now_us);
}

struct jsl_store_context jsl_store__applied(struct jsl_store *s, const Store__Command *c)
{
	struct jsl_store_outbox *o = &s->outbox;
	struct pending *p = pending_of(jsl_list_first(&o->sent));
	struct jsl_store_context context = {0};

	s->last_command_us = made_us(s, c);
	if (p == NULL || c->epoch != o->epoch || c->ticket != p->ticket)
		return context;
	if (p->session == s->session.number)
		context = p->context;
	s->session.nodes.commit_ms = jsl_store__now(s) - c->now_at;
	o->sent_bytes -= jsl_blob_len(p->data);
	drop(s, p);
	return context;
}

void jsl_store__outbox_clear(struct jsl_store *s)
{
	struct jsl_store_outbox *o = &s->outbox;
	struct jsl_state_jobs *jobs = &s->state.jobs;

	jsl_list_foreach_safe (it, &o->sent)
		drop(s, pending_of(it));
	jsl_list_foreach_safe (it, &o->unsent)
		drop(s, pending_of(it));
	o->sent_bytes = 0;
	o->format = 0;
	jsl_state_end_unlisting(&s->state);
	for (size_t i = 0; i < jobs->by_end_seq.n && jobs->pending_delete_bytes > 0; i++)
		jsl_state_set_pending_delete(&s->state,
					     jsl_order_at(&jobs->by_end_seq, i), false);
}

void jsl_store__outbox_begin(struct jsl_store *s, uint64_t epoch)
{
	uint64_t age_ms = 0;

	/* One millisecond less, so that rounding never makes store time gain. */
	if (s->last_command_us != 0 && s->time.now_us > s->last_command_us + 1000 &&
	    JSL_RULE(S5_AGE))
		age_ms = (s->time.now_us - s->last_command_us) / 1000 - 1;
	if (JSL_RULE(S5_OUTAGE))
		age_ms = jsl_min(age_ms, AGE_MAX_MS);
	jsl_store__outbox_clear(s);
	s->outbox.epoch = epoch;
	s->outbox.zero_ms = s->time.now_us / 1000 - s->state.now_at - age_ms;
	if (!JSL_RULE(S5_WALL))
		s->outbox.zero_ms = s->time.now_us / 1000 - s->time.wall_ms - age_ms;
	s->outbox.appended_at = s->state.now_at;
}

uint64_t jsl_store__outbox_due(const struct jsl_store *s)
{
	const struct jsl_store_outbox *o = &s->outbox;

	if (o->bytes > 0)
		return o->sent_bytes == 0 ? jsl_store__now(s) + RETRY_MS : UINT64_MAX;
	if (s->state.jobs.by_number.n == 0 && s->state.reserved.n == 0 &&
	    s->state.listings.usage.files == 0)
		return UINT64_MAX;
	return o->appended_at + (o->node_joined ? TICK_AFTER_JOIN_MS : TICK_MS);
}

static void append_format(struct jsl_store *s, uint32_t format)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = STORE__COMMAND__KIND__FORMAT;
	JSL_STORE_SET(&c, format, format);
	s->outbox.format = format;
	jsl_store__append(s, &c, NULL);
}

bool jsl_store__raise_format(struct jsl_store *s, uint32_t needed)
{
	uint64_t current = jsl_max(s->state.format, s->outbox.format);

	if (current >= needed)
		return true;
	for (uint32_t format = JSL_STORE_FORMAT; format > current; format--) {
		if (!JSL_RULE(S17_FORMAT) ||
		    s->opts.io->use_format(s->opts.arg, format)) {
			append_format(s, format);
			return format >= needed;
		}
	}
	return false;
}

void jsl_store__outbox_advance(struct jsl_store *s)
{
	struct jsl_store_outbox *o = &s->outbox;
	Store__Command tick = STORE__COMMAND__INIT;
	struct pending *p;

	/* An unused store keeps its format, so that the journal stays unused (L14). */
	if (s->state.last_number != 0 || o->bytes > 0)
		(void)jsl_store__raise_format(s, JSL_STORE_FORMAT);
	tick.kind = STORE__COMMAND__KIND__TIME;
	if (jsl_store__outbox_due(s) <= jsl_store__now(s))
		jsl_store__append(s, &tick, NULL);
	while (s->error == 0 && (p = pending_of(jsl_list_first(&o->unsent))) != NULL) {
		size_t len = jsl_blob_len(p->data);

		if ((o->sent_bytes > 0 && o->sent_bytes + len > SENT_MAX) ||
		    s->opts.io->append(s->opts.arg, p->data) < 0)
			return;
		o->sent_bytes += len;
		jsl_list_remove(&p->list);
		jsl_list_push_back(&o->sent, &p->list);
	}
}
