/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Comparison of tables, "anti-entropy" (Demers et al., PODC 1987; SWIM has none). Every
 * few periods a node sends the digest of its table to a random member. If the digests are
 * equal, that is all. Otherwise the member answers with a digest of each of 64 parts, and
 * both send their rows of the parts that differ (G4). The traffic therefore grows with
 * the difference and not with the table. While tables differ, the next sync comes sooner.
 * Transfers wait while the byte budget is spent.
 */

#include <stddef.h>
#include <string.h>

#include "base/util.h"
#include "gossip/gossip_int.h"

#define SYNC_PERIODS	5    /* probe intervals between two syncs */
#define TRANSFER_GAP_US 5000 /* between two steps of one transfer */

/* The finalizer of splitmix64. */
static uint64_t mix(uint64_t x)
{
	x ^= x >> 30;
	x *= UINT64_C(0xbf58476d1ce4e5b9);
	x ^= x >> 27;
	x *= UINT64_C(0x94d049bb133111eb);
	return x ^ (x >> 31);
}

static uint64_t mix_id(uint64_t id)
{
	return mix(id + UINT64_C(0x9e3779b97f4a7c15));
}

unsigned jsl_gossip__bucket(uint64_t id)
{
	return (unsigned)(mix_id(id) % JSL_GOSSIP_BUCKETS);
}

/*
 * Only live members count, because all nodes agree on them in the end. Suspicions pass,
 * and each node removes dead members at its own time.
 */
uint64_t jsl_gossip__digest(const struct jsl_gossip *g,
			    uint32_t buckets[JSL_GOSSIP_BUCKETS])
{
	uint64_t sum = 0;

	if (buckets != NULL)
		memset(buckets, 0, JSL_GOSSIP_BUCKETS * sizeof(buckets[0]));

	for (size_t i = 0; i < g->n_rows; i++) {
		const struct jsl_gossip_entry *e = &g->rows[i]->row;
		uint64_t h = mix_id(e->id);

		if (!jsl_gossip__is_live(g->rows[i]))
			continue;
		h = mix(h ^ e->boot);
		h = mix(h ^ e->incarnation);
		h = mix(h ^ e->meta_version);
		sum += h;
		if (buckets != NULL)
			buckets[jsl_gossip__bucket(e->id)] += (uint32_t)h;
	}
	return sum;
}

static struct jsl_gossip_message *begin(struct jsl_gossip *g,
					const struct jsl_gossip__member *m)
{
	struct jsl_gossip_message *msg =
		jsl_gossip__begin(g, JSL_GOSSIP_SYNC, &m->row.addr);

	msg->digest = jsl_gossip__digest(g, NULL);
	return msg;
}

void jsl_gossip__sync(struct jsl_gossip *g, const struct jsl_gossip__member *m)
{
	begin(g, m)->seq = jsl_rng_next(&g->rng) | 1;
	jsl_gossip__say(g, &g->self->row);
	if (m->row.state != JSL_GOSSIP_ALIVE)
		jsl_gossip__say(g, &m->row);
	jsl_gossip__piggyback(g);
}

static void send_buckets(struct jsl_gossip *g, const struct jsl_gossip__member *m)
{
	struct jsl_gossip_message *msg = begin(g, m);

	msg->has_buckets = true;
	g->bytes += JSL_GOSSIP__BYTES_BUCKETS;
	msg->digest = jsl_gossip__digest(g, msg->buckets);
	jsl_gossip__say(g, &g->self->row);
}

/* One transfer at a time goes to an address. Without a free place, the next sync tries
 * again. */
static void transfer_to(struct jsl_gossip *g, const struct jsl_addr *addr,
			uint64_t wanted)
{
	struct jsl_gossip__transfer *free_one = NULL;

	for (size_t i = 0; i < JSL_GOSSIP__TRANSFERS_MAX; i++) {
		struct jsl_gossip__transfer *t = &g->transfers[i];

		if (t->addr.port == 0)
			free_one = t;
		else if (jsl_addr_equal(&t->addr, addr))
			return;
	}
	if (free_one != NULL)
		*free_one = (struct jsl_gossip__transfer){
			.addr = *addr, .wanted = wanted, .next_us = g->now_us};
}

/* @msg has the digests of all parts: ask for those that differ, and send ours. */
static void exchange(struct jsl_gossip *g, const struct jsl_gossip__member *m,
		     const struct jsl_gossip_message *msg)
{
	uint32_t buckets[JSL_GOSSIP_BUCKETS];
	uint64_t differ = 0;

	jsl_gossip__digest(g, buckets);
	for (unsigned i = 0; i < JSL_GOSSIP_BUCKETS; i++)
		if (buckets[i] != msg->buckets[i])
			differ |= UINT64_C(1) << i;
	if (differ == 0)
		return;
	begin(g, m)->wanted = differ;
	jsl_gossip__say(g, &g->self->row);
	transfer_to(g, &m->row.addr, differ);
}

/*
 * Whether rows can be sent now. If many nodes join at this one, the answers to all of
 * them would leave no bytes for the rows.
 */
static bool has_room(const struct jsl_gossip *g)
{
	for (size_t i = 0; i < JSL_GOSSIP__TRANSFERS_MAX; i++)
		if (g->transfers[i].addr.port == 0)
			return !jsl_gossip__is_spent(g);
	return false;
}

void jsl_gossip__sync_answer(struct jsl_gossip *g, struct jsl_gossip__member *m,
			     const struct jsl_gossip_message *msg)
{
	if (!has_room(g))
		return; /* the member asks again */
	if (msg->wanted != 0)
		transfer_to(g, &m->row.addr, msg->wanted);
	if (msg->digest == jsl_gossip__digest(g, NULL))
		return;
	if (msg->has_buckets)
		exchange(g, m, msg);
	else if (msg->seq != 0)
		send_buckets(g, m);
	g->sync_us =
		jsl_min(g->sync_us, jsl_gossip__jitter(g, g->opts.probe_interval_us));
}

/* A random live member, or NULL. */
static struct jsl_gossip__member *choose(struct jsl_gossip *g)
{
	size_t first = jsl_rng_below(&g->rng, g->n_order);

	for (size_t i = 0; i < g->n_order; i++) {
		struct jsl_gossip__member *m = g->order[(first + i) % g->n_order];

		if (jsl_gossip__is_live(m))
			return m;
	}
	return NULL;
}

static bool is_wanted(const struct jsl_gossip__transfer *t,
		      const struct jsl_gossip__member *m)
{
	return (t->wanted >> jsl_gossip__bucket(m->row.id) & 1) != 0;
}

/* Send one message full of rows. Returns whether there may be more. */
static bool transfer_message(struct jsl_gossip *g, struct jsl_gossip__transfer *t)
{
	struct jsl_gossip_message *msg = jsl_gossip__begin(g, JSL_GOSSIP_NEWS, &t->addr);
	struct jsl_gossip__member *m = jsl_gossip__after(g, t->after);

	while (m != NULL && (!is_wanted(t, m) || jsl_gossip__say(g, &m->row))) {
		t->after = m->row.id;
		m = jsl_gossip__after(g, t->after);
	}
	if (msg->n_news == 0)
		g->n_messages--;
	return m != NULL;
}

static void transfer_run(struct jsl_gossip *g, struct jsl_gossip__transfer *t)
{
	bool more = true;

	if (jsl_gossip__is_spent(g)) {
		t->next_us = jsl_gossip__unspent_us(g);
		return;
	}
	for (int i = 0; more && i < JSL_GOSSIP__TRANSFER_BURST; i++)
		more = transfer_message(g, t);
	t->next_us = g->now_us + TRANSFER_GAP_US;
	if (!more)
		t->addr.port = 0;
}

void jsl_gossip__sync_run(struct jsl_gossip *g)
{
	if (g->sync_us <= g->now_us && !jsl_gossip__is_full(g)) {
		struct jsl_gossip__member *m = g->n_order > 0 ? choose(g) : NULL;

		if (m != NULL)
			jsl_gossip__sync(g, m);
		g->sync_us =
			jsl_gossip__jitter(g, SYNC_PERIODS * g->opts.probe_interval_us);
	}
	for (size_t i = 0; i < JSL_GOSSIP__TRANSFERS_MAX; i++)
		if (g->transfers[i].addr.port != 0 &&
		    g->transfers[i].next_us <= g->now_us && !jsl_gossip__is_full(g))
			transfer_run(g, &g->transfers[i]);
}

uint64_t jsl_gossip__sync_deadline(const struct jsl_gossip *g)
{
	uint64_t at = g->n_order > 0 ? g->sync_us : JSL_GOSSIP__NEVER;

	for (size_t i = 0; i < JSL_GOSSIP__TRANSFERS_MAX; i++)
		if (g->transfers[i].addr.port != 0)
			at = jsl_min(at, g->transfers[i].next_us);
	return at;
}
