/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Dissemination. News about a member is sent a bounded number of times. Newer news
 * about it replaces it and starts again. It rides on every message, the urgent classes
 * first (G4). While some of it is fresh, it is also pushed to a few members in turn.
 * A message carries the present row, so a node passes on only what it has accepted.
 *
 * The byte budget (G4): a node earns a number of bytes in each probe interval and
 * spends them on messages. When they are spent, it sends only urgent messages: probes
 * and their answers, suspicions, failures, refutations and leaves. These may overdraw
 * the budget by one interval at most.
 */

#include <assert.h>
#include <stddef.h>
#include <string.h>

#include "base/util.h"
#include "gossip/gossip_int.h"

/* After so many entries that do not fit, a message counts as full. Otherwise each message
 * would try thousands of entries. */
#define MISFITS_MAX 4
/*
 * News about many members at once, as after a start, reaches all nodes together. Members
 * that share a machine would then be too busy to answer probes. So after a push about
 * FLOOD_NEWS members, news that is not urgent waits for FLOOD_INTERVALS, and is left to
 * the syncs sooner.
 */
#define FLOOD_NEWS	8
#define FLOOD_INTERVALS 8

/* Metadata of dead members would only make the message longer. */
static bool is_told_bare(const struct jsl_gossip_entry *e)
{
	return e->state == JSL_GOSSIP_FAILED || e->state == JSL_GOSSIP_LEFT;
}

size_t jsl_gossip__entry_bytes(const struct jsl_gossip_entry *e)
{
	return JSL_GOSSIP__BYTES_ENTRY + (is_told_bare(e) ? 0 : e->meta_len);
}

size_t jsl_gossip__message_bytes(const struct jsl_gossip_message *msg)
{
	size_t bytes = JSL_GOSSIP__BYTES_MESSAGE +
		       (msg->has_buckets ? JSL_GOSSIP__BYTES_BUCKETS : 0);

	for (size_t i = 0; i < msg->n_news; i++)
		bytes += jsl_gossip__entry_bytes(&msg->news[i]);
	return bytes;
}

/* ---- the byte budget ---- */

void jsl_gossip__budget_earn(struct jsl_gossip *g)
{
	int64_t most = (int64_t)g->opts.budget_bytes;
	uint64_t since = g->now_us - g->budget_us;
	uint64_t period = g->opts.probe_interval_us;

	if (since >= 2 * period)
		g->budget = most;
	else
		g->budget += (int64_t)(since * g->opts.budget_bytes / period);
	if (g->budget > most)
		g->budget = most;
	/* A short time may earn less than one byte: let it add up. */
	if (since * g->opts.budget_bytes >= period)
		g->budget_us = g->now_us;
}

void jsl_gossip__budget_spend(struct jsl_gossip *g)
{
	int64_t least = -(int64_t)g->opts.budget_bytes;

	for (size_t i = 0; i < g->n_messages; i++)
		g->budget -= (int64_t)jsl_gossip__message_bytes(&g->messages[i]);
	if (g->budget < least)
		g->budget = least;
}

bool jsl_gossip__is_spent(const struct jsl_gossip *g)
{
	return g->budget <= 0;
}

uint64_t jsl_gossip__unspent_us(const struct jsl_gossip *g)
{
	uint64_t debt = g->budget > 0 ? 0 : (uint64_t)(1 - g->budget);

	return g->now_us + debt * g->opts.probe_interval_us / g->opts.budget_bytes +
	       (debt > 0);
}

/* ---- messages ---- */

struct jsl_gossip_message *jsl_gossip__begin(struct jsl_gossip *g,
					     enum jsl_gossip_kind kind,
					     const struct jsl_addr *to)
{
	struct jsl_gossip_message *msg = &g->messages[g->n_messages++];

	assert(g->n_messages <= JSL_GOSSIP__MESSAGES_MAX);
	*msg = (struct jsl_gossip_message){
		.kind = kind,
		.from = g->opts.id,
		.boot = g->opts.boot,
		.to = *to,
		.news = &g->entries[g->n_entries],
	};
	g->bytes = JSL_GOSSIP__BYTES_MESSAGE;
	g->bytes_max = JSL_GOSSIP__BYTES_MAX;
	return msg;
}

static void copy_entry(struct jsl_gossip_entry *to, const struct jsl_gossip_entry *from)
{
	memcpy(to, from, offsetof(struct jsl_gossip_entry, meta) + from->meta_len);
	if (is_told_bare(from)) {
		to->meta_version = 0;
		to->meta_len = 0;
	}
}

bool jsl_gossip__say(struct jsl_gossip *g, const struct jsl_gossip_entry *e)
{
	struct jsl_gossip_message *msg = &g->messages[g->n_messages - 1];
	size_t bytes = jsl_gossip__entry_bytes(e);

	if (msg->n_news == JSL_GOSSIP_NEWS_MAX ||
	    g->n_entries == JSL_GOSSIP__ENTRIES_MAX || g->bytes + bytes > g->bytes_max)
		return false;
	for (size_t i = 0; i < msg->n_news; i++)
		if (msg->news[i].id == e->id)
			return false;
	copy_entry(&g->entries[g->n_entries++], e);
	msg->n_news++;
	g->bytes += bytes;
	return true;
}

/*
 * The row without its metadata fits into the answer to any message that has an entry. The
 * metadata follows when the tables are synced.
 */
void jsl_gossip__say_self(struct jsl_gossip *g)
{
	if (!jsl_gossip__say(g, &g->self->row))
		jsl_gossip__say_bare(g, &g->self->row);
}

void jsl_gossip__say_bare(struct jsl_gossip *g, const struct jsl_gossip_entry *e)
{
	struct jsl_gossip_entry bare;

	memcpy(&bare, e, offsetof(struct jsl_gossip_entry, meta));
	bare.meta_version = 0;
	bare.meta_len = 0;
	jsl_gossip__say(g, &bare);
}

/* ---- what is told, and how often ---- */

/*
 * Proportional to log10(n + 1): after so many messages all members have the news (SWIM,
 * 4.1). News that is not urgent is sent less often, because a sync also finds it.
 */
static uint32_t retransmit_limit(const struct jsl_gossip *g, enum jsl_gossip__class class)
{
	bool urgent = class <= JSL_GOSSIP__CLASS_FAULT;
	uint32_t digits = 1;

	for (size_t n = jsl_gossip__n_live(g); n >= 10; n /= 10)
		digits++;
	if (!urgent && g->now_us < g->flood_us)
		return digits;
	return digits * (urgent ? JSL_GOSSIP__RETRANSMIT : JSL_GOSSIP__RETRANSMIT_LESS);
}

/* The news about @m was sent once more. The list begins with news that was sent least. */
static void told(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	jsl_list_remove(&m->news);
	if (++m->news_sent < retransmit_limit(g, m->news_class))
		jsl_list_push_back(&g->news[m->news_class], &m->news);
	else
		m->news_class = JSL_GOSSIP__CLASS_NONE;
}

/* Returns whether the message has room for more. */
static bool piggyback_class(struct jsl_gossip *g, struct jsl_list *list)
{
	struct jsl_list *last = list->prev, *it = list->next;
	unsigned misfits = 0;

	for (bool more = it != list; more && misfits < MISFITS_MAX;) {
		struct jsl_gossip__member *m =
			jsl_container_of(it, struct jsl_gossip__member, news);
		uint32_t turn = m->news_sent;

		more = it != last;
		it = it->next;
		if (!jsl_gossip__say(g, &m->row)) {
			misfits++;
			continue;
		}
		/* The receiver counts accusers, so name each of them in turn. */
		if (m->row.state == JSL_GOSSIP_SUSPECT)
			g->entries[g->n_entries - 1].accuser =
				m->suspicion.accusers[turn % m->suspicion.n_accusers];
		told(g, m);
	}
	return misfits < MISFITS_MAX;
}

/* The number of classes that may be sent now; only urgent ones if the budget is spent. */
static int n_classes(const struct jsl_gossip *g)
{
	return jsl_gossip__is_spent(g) ? JSL_GOSSIP__CLASS_ALIVE : JSL_GOSSIP__CLASSES;
}

void jsl_gossip__piggyback(struct jsl_gossip *g)
{
	bool room = true;

	for (int class = 0; room && class < n_classes(g); class ++)
		room = piggyback_class(g, &g->news[class]);
}

/* A slow node (see detector.c) must not cause more messages. */
static uint64_t push_interval(const struct jsl_gossip *g)
{
	return g->opts.probe_interval_us / 10 * (1 + g->health);
}

/* @at_us, or later if news that is not urgent has to wait. */
static uint64_t after_flood(const struct jsl_gossip *g, uint64_t at_us)
{
	return at_us > g->flood_us ? at_us : g->flood_us;
}

/* When news of @class about @m is pushed. */
static uint64_t push_time(const struct jsl_gossip *g, const struct jsl_gossip__member *m,
			  enum jsl_gossip__class class)
{
	uint64_t interval = push_interval(g), at = g->pushed_us + interval / 5;
	uint64_t after_election = jsl_gossip__after_election(g);

	if (class > JSL_GOSSIP__CLASS_FAULT)
		return after_flood(g, g->now_us + interval / 2);
	if (m->row.state != JSL_GOSSIP_ALIVE && at < after_election)
		return after_election;
	return at;
}

void jsl_gossip__spread(struct jsl_gossip *g, struct jsl_gossip__member *m,
			enum jsl_gossip__class class)
{
	jsl_list_remove(&m->news);
	m->news_class = class;
	m->news_sent = 0;
	jsl_list_push_front(&g->news[class], &m->news);
	g->push_us = jsl_min(g->push_us, push_time(g, m, class));
}

/* Whether there is news in the first @n classes. */
static bool has_news(const struct jsl_gossip *g, int n)
{
	for (int class = 0; class < n; class ++)
		if (!jsl_list_empty(&g->news[class]))
			return true;
	return false;
}

/* The next live member in turn, or NULL when there is none. */
static struct jsl_gossip__member *push_turn(struct jsl_gossip *g)
{
	for (size_t i = 0; i < g->n_order; i++) {
		struct jsl_gossip__member *m;

		g->push_cursor = (g->push_cursor + 1) % g->n_order;
		m = g->order[g->push_cursor];
		if (jsl_gossip__is_live(m))
			return m;
	}
	return NULL;
}

static bool is_flood(const struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	return jsl_gossip__n_live(g) > JSL_GOSSIP__SMALL && msg->n_news >= FLOOD_NEWS;
}

void jsl_gossip__push(struct jsl_gossip *g)
{
	struct jsl_gossip__member *first = NULL;

	for (int i = 0; i < JSL_GOSSIP__FANOUT && has_news(g, n_classes(g)); i++) {
		struct jsl_gossip__member *m = push_turn(g);
		struct jsl_gossip_message *msg;

		if (m == NULL || m == first)
			break;
		if (first == NULL)
			first = m;
		msg = jsl_gossip__begin(g, JSL_GOSSIP_NEWS, &m->row.addr);
		if (m->row.state == JSL_GOSSIP_SUSPECT)
			jsl_gossip__say(g, &m->row);
		jsl_gossip__piggyback(g);
		if (msg->n_news == 0)
			g->n_messages--;
		if (is_flood(g, msg))
			g->flood_us =
				jsl_gossip__jitter(g, FLOOD_INTERVALS * push_interval(g));
	}
	g->pushed_us = g->now_us;
	if (first != NULL && has_news(g, JSL_GOSSIP__CLASS_ALIVE))
		g->push_us = jsl_gossip__jitter(g, push_interval(g));
	else if (first != NULL && has_news(g, n_classes(g)))
		g->push_us = after_flood(g, jsl_gossip__jitter(g, push_interval(g)));
	else if (jsl_gossip__is_spent(g))
		g->push_us = jsl_gossip__unspent_us(g); /* the rest waits */
	else
		g->push_us = JSL_GOSSIP__NEVER;
}

void jsl_gossip__leave(struct jsl_gossip *g)
{
	struct jsl_gossip__member *first = NULL;

	for (int i = 0; i < JSL_GOSSIP__LEAVE_TOLD; i++) {
		struct jsl_gossip__member *m = push_turn(g);

		if (m == NULL || m == first)
			break;
		if (first == NULL)
			first = m;
		jsl_gossip__begin(g, JSL_GOSSIP_NEWS, &m->row.addr);
		jsl_gossip__say(g, &g->self->row);
	}
	g->leave_us = g->now_us + push_interval(g);
	if (++g->leave_rounds == JSL_GOSSIP__LEAVE_ROUNDS || first == NULL)
		g->left = true;
}
