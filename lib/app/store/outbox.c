/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Commands on their way into the journal. They are applied in their order, or not at all
 * if the epoch ends first. The outbox takes each command, so an END is never refused.
 */

#include "app/store/store_int.h"

/* Bytes in the journal at a time. With 8 MiB, the leader would take its disk for slow
 * (L11). */
#define SENT_MAX (2u << 20)
#define RETRY_MS 100
/* S5: the most store time that a restart of all voters loses. A voter that has just
 * started needs a fresh command sooner, because it may be the next leader. */
#define TIME_MS		 60000
#define TIME_FOR_NODE_MS 1000

static struct jsl_store_pending *first(const struct jsl_list *list)
{
	return jsl_list_empty(list)
		       ? NULL
		       : jsl_container_of(list->next, struct jsl_store_pending, list);
}

void jsl_store__append(struct jsl_store *s, Store__Command *c,
		       struct jsl_store_pending about)
{
	struct jsl_store_outbox *o = &s->outbox;
	struct jsl_store_pending *p = jsl_store__need(s, malloc(sizeof(*p)));

	if (p == NULL)
		return;
	c->epoch = o->epoch;
	c->ticket = about.ticket = ++o->ticket;
	c->now_at = o->appended_at = jsl_store__now(s);
	c->wall = s->time.wall_ms;
	JSL_STORE_SET(c, clock, s->opts.clock);
	JSL_STORE_SET(c, clock_us, s->time.now_us);
	o->node_came = false;
	*p = about;
	p->session = s->session.number;
	p->data = jsl_store__need(s, jsl_store_pack(&c->base));
	jsl_list_push_back(&o->unsent, &p->list);
	o->bytes += jsl_blob_len(p->data);
	o->room += p->room;
	o->catalog_room += p->catalog ? p->room : 0;
}

static bool has_submit(const struct jsl_list *list, struct jsl_key job)
{
	jsl_list_foreach (it, list) {
		const struct jsl_store_pending *p =
			jsl_container_of(it, struct jsl_store_pending, list);

		if (p->job.hi == job.hi && p->job.lo == job.lo)
			return true;
	}
	return false;
}

bool jsl_store__is_submitting(const struct jsl_store *s, struct jsl_key job)
{
	return has_submit(&s->outbox.sent, job) || has_submit(&s->outbox.unsent, job);
}

static void drop(struct jsl_store_outbox *o, struct jsl_store_pending *p)
{
	o->bytes -= jsl_blob_len(p->data);
	o->room -= p->room;
	o->catalog_room -= p->catalog ? p->room : 0;
	jsl_list_remove(&p->list);
	jsl_blob_unref(p->data);
	free(p);
}

struct jsl_store_pending jsl_store__settle(struct jsl_store *s, const Store__Command *c)
{
	struct jsl_store_outbox *o = &s->outbox;
	struct jsl_store_pending *p = first(&o->sent), about = {0};

	if (p == NULL || c->epoch != o->epoch || c->ticket != p->ticket)
		return about;
	if (p->session == s->session.number)
		about = (struct jsl_store_pending){.waiter = p->waiter,
						   .account = p->account};
	s->session.commit_ms = jsl_store__now(s) - c->now_at;
	o->sent_bytes -= jsl_blob_len(p->data);
	drop(o, p);
	return about;
}

void jsl_store__outbox_reset(struct jsl_store *s)
{
	struct jsl_store_outbox *o = &s->outbox;
	struct jsl_state_jobs *jobs = &s->state.jobs;

	jsl_list_foreach_safe (it, &o->sent)
		drop(o, jsl_container_of(it, struct jsl_store_pending, list));
	jsl_list_foreach_safe (it, &o->unsent)
		drop(o, jsl_container_of(it, struct jsl_store_pending, list));
	o->sent_bytes = 0;
	o->has_format = false;
	for (size_t i = 0; i < jobs->by_mark.n && jobs->doomed_bytes > 0; i++)
		jsl_state_set_doomed(&s->state, jsl_order_at(&jobs->by_mark, i), false);
}

uint64_t jsl_store__outbox_due(const struct jsl_store *s)
{
	const struct jsl_store_outbox *o = &s->outbox;

	if (o->bytes > 0)
		return o->sent_bytes == 0 ? jsl_store__now(s) + RETRY_MS : UINT64_MAX;
	if (s->state.jobs.by_number.n == 0)
		return UINT64_MAX;
	return o->appended_at + (o->node_came ? TIME_FOR_NODE_MS : TIME_MS);
}

/* S17. A store that was never used writes nothing for this (L14). */
static void raise_format(struct jsl_store *s)
{
	Store__Command c = STORE__COMMAND__INIT;

	if (s->state.format == JSL_STORE_FORMAT || s->outbox.has_format ||
	    (s->state.number == 0 && s->outbox.bytes == 0) ||
	    !s->opts.io->use_format(s->opts.arg, JSL_STORE_FORMAT))
		return;
	c.kind = STORE__COMMAND__KIND__FORMAT;
	JSL_STORE_SET(&c, format, JSL_STORE_FORMAT);
	s->outbox.has_format = true;
	jsl_store__append(s, &c, (struct jsl_store_pending){0});
}

void jsl_store__outbox_advance(struct jsl_store *s)
{
	struct jsl_store_outbox *o = &s->outbox;
	Store__Command tick = STORE__COMMAND__INIT;
	struct jsl_store_pending *p;

	raise_format(s);
	tick.kind = STORE__COMMAND__KIND__TIME;
	if (jsl_store__outbox_due(s) <= jsl_store__now(s))
		jsl_store__append(s, &tick, (struct jsl_store_pending){0});
	while (s->error == 0 && (p = first(&o->unsent)) != NULL) {
		size_t len = jsl_blob_len(p->data);

		if ((o->sent_bytes > 0 && o->sent_bytes + len > SENT_MAX) ||
		    s->opts.io->append(s->opts.arg, p->data) < 0)
			return;
		o->sent_bytes += len;
		jsl_list_remove(&p->list);
		jsl_list_push_back(&o->sent, &p->list);
	}
}
