/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The failure detector of SWIM (section 3.1) with Lifeguard (arXiv 1707.00788).
 * A member is ALIVE until it misses a probe, then SUSPECT, then FAILED.
 *
 * Probes: a node pings a member, and again after half the probe timeout, because
 * datagrams get lost. Without an answer within the timeout it pings a third time and
 * asks three other members to ping, too (PING_REQ). It suspects the member when the
 * next timeout has passed or all three have answered that they got nothing (NACK).
 * Up to 16 members, a node probes all others once a period. In larger clusters it
 * probes one member a period in shuffled order, so that its load stays the same.
 *
 * Health (LHA-Probe, 3.1): a node that misses many answers may itself be slow. It
 * multiplies its intervals by 1 + health.
 *
 * Suspicion (LHA-Suspicion, 3.2) lasts long on the word of one node and becomes
 * shorter with each independent confirmation. With
 * B = mult x probe timeout x max(1, log10 n), and c of k expected confirmations, it
 * lasts
 *
 *	2 B - (2 B - B / 2) x log(c + 1) / log(k + 1)
 *
 * While a third member lives, one node alone never declares a member failed (G5).
 *
 * Relays: a node that pings for another one forwards the answer at once. It sends a
 * NACK if there is no answer within half the probe timeout, so that the other node
 * knows that its own messages arrive. A request that does not fit is dropped, like a
 * lost datagram.
 */

#include <assert.h>
#include <stddef.h>

#include "base/util.h"
#include "gossip/gossip_int.h"

/* ---- probes ---- */

void jsl_gossip__health(struct jsl_gossip *g, int delta)
{
	int health = (int)g->health + delta;

	if (health < 0)
		health = 0;
	if (health > JSL_GOSSIP__HEALTH_MAX)
		health = JSL_GOSSIP__HEALTH_MAX;
	g->health = (uint32_t)health;
}

static uint64_t timeout_us(const struct jsl_gossip *g)
{
	return g->probe_timeout_us * (1 + g->health);
}

/* A ping tells a suspect of the suspicion ("buddy system", 3.3). */
static void ping(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	struct jsl_gossip_message *msg =
		jsl_gossip__begin(g, JSL_GOSSIP_PING, &m->row.addr);

	msg->seq = m->probe.seq;
	msg->target = m->row.id;
	/* The member has never answered: send no more than it has sent (G7). */
	if (!m->verified)
		g->bytes_max =
			JSL_GOSSIP__BYTES_MESSAGE + jsl_gossip__entry_bytes(&m->row);
	if (m->row.state == JSL_GOSSIP_SUSPECT)
		jsl_gossip__say(g, &m->row);
	/* Others accept so high an incarnation only from this node itself. */
	if (g->self->row.incarnation > JSL_GOSSIP__INCARNATION_JUMP)
		jsl_gossip__say_self(g);
	if (m->verified)
		jsl_gossip__piggyback(g);
}

static void start(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	m->probe = (struct jsl_gossip__probe){.phase = JSL_GOSSIP__PHASE_FIRST,
					      .seq = jsl_rng_next(&g->rng) | 1,
					      .until_us = g->now_us + timeout_us(g) / 2};
	jsl_gossip__arm(g, m);
}

void jsl_gossip__probe(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	assert(m != g->self && jsl_gossip__is_live(m));
	if (m->probe.phase != JSL_GOSSIP__PHASE_IDLE)
		return;
	start(g, m);
	ping(g, m);
}

/* Ask up to three other members that are ALIVE to ping @m. */
static void ask_others(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	size_t first = jsl_rng_below(&g->rng, g->n_order);
	struct jsl_gossip__probe *p = &m->probe;

	for (size_t i = 0; i < g->n_order && p->n_asked < JSL_GOSSIP__INDIRECT; i++) {
		struct jsl_gossip__member *other = g->order[(first + i) % g->n_order];
		struct jsl_gossip_message *msg;

		if (other == m || other->row.state != JSL_GOSSIP_ALIVE)
			continue;
		p->asked[p->n_asked++] = other->row.id;
		msg = jsl_gossip__begin(g, JSL_GOSSIP_PING_REQ, &other->row.addr);
		msg->seq = p->seq;
		msg->target = m->row.id;
		msg->target_addr = m->row.addr;
		if (m->row.state == JSL_GOSSIP_SUSPECT)
			jsl_gossip__say(g, &m->row);
		jsl_gossip__piggyback(g);
	}
}

static void go_indirect(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	m->probe.phase = JSL_GOSSIP__PHASE_INDIRECT;
	m->probe.until_us = g->now_us + timeout_us(g);
	ping(g, m);
	ask_others(g, m);
}

/* Ping @m, and ask others to do so, at @at_us or earlier. */
static void probe_indirect(struct jsl_gossip *g, struct jsl_gossip__member *m,
			   uint64_t at_us)
{
	assert(m != g->self && jsl_gossip__is_live(m));
	if (m->probe.phase == JSL_GOSSIP__PHASE_INDIRECT)
		return;
	if (m->probe.phase == JSL_GOSSIP__PHASE_IDLE)
		start(g, m);
	m->probe.phase = JSL_GOSSIP__PHASE_AGAIN;
	m->probe.until_us = jsl_min(m->probe.until_us, at_us);
	if (m->probe.until_us <= g->now_us)
		go_indirect(g, m);
}

/* ---- suspicion ---- */

/* log10(n) in units of 1/64, rounded up a little; exact for 1, 2, 5, 10, 20 … */
static uint64_t log10_64(uint64_t n)
{
	uint64_t whole = 0;

	while (n >= 10) {
		n = (n + 5) / 10;
		whole += 64;
	}
	return whole + (const uint8_t[]){0, 0, 20, 31, 39, 45, 50, 55, 58, 62}[n];
}

/* B in the comment at the top. */
static uint64_t suspicion_us(const struct jsl_gossip *g)
{
	uint64_t scale = log10_64(jsl_gossip__n_live(g));

	return g->opts.suspicion_mult * g->probe_timeout_us * (scale > 64 ? scale : 64) /
	       64;
}

/* k: mult - 2 confirmations, or the number of other members if that is lower. */
static uint32_t confirmations_wanted(const struct jsl_gossip *g)
{
	size_t n = jsl_gossip__n_live(g);
	uint32_t others = n > 2 ? (uint32_t)(n - 2) : 0;
	uint32_t k = g->opts.suspicion_mult > 3 ? g->opts.suspicion_mult - 2 : 1;

	if (k >= JSL_GOSSIP__ACCUSERS_MAX)
		k = JSL_GOSSIP__ACCUSERS_MAX - 1;
	return k < others ? k : others;
}

static uint64_t duration_us(const struct jsl_gossip *g,
			    const struct jsl_gossip__suspicion *s)
{
	uint64_t b = suspicion_us(g);
	uint32_t k = confirmations_wanted(g), c = s->n_accusers - 1;

	if (k == 0)
		return b;
	if (c >= k)
		return b / 2;
	return 2 * b - (2 * b - b / 2) * log10_64(c + 1) / log10_64(k + 1);
}

static void suspect_rearm(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	struct jsl_gossip__suspicion *s = &m->suspicion;
	uint64_t until = s->since_us + duration_us(g, s);

	assert(m->row.state == JSL_GOSSIP_SUSPECT);
	if (s->refused_us != 0)
		until = jsl_min(until, s->refused_us + g->probe_timeout_us);
	if (s->told)
		until = jsl_min(until, s->since_us + g->probe_timeout_us);
	s->until_us = until > g->now_us ? until : g->now_us;
}

static bool has_accused(const struct jsl_gossip__suspicion *s, uint64_t accuser)
{
	for (uint32_t i = 0; i < s->n_accusers; i++)
		if (s->accusers[i] == accuser)
			return true;
	return false;
}

/* Begin a suspicion with its first accuser. */
static void begin(struct jsl_gossip *g, struct jsl_gossip__member *m, uint64_t accuser)
{
	bool was_suspect = m->row.state == JSL_GOSSIP_SUSPECT;

	jsl_gossip__set_state(g, m, JSL_GOSSIP_SUSPECT);
	m->row.accuser = accuser;
	m->suspicion = (struct jsl_gossip__suspicion){
		.accusers = {accuser}, .n_accusers = 1, .since_us = g->now_us};
	suspect_rearm(g, m);
	if (!was_suspect)
		jsl_gossip__changed(g, JSL_GOSSIP_SUSPECTED, m);
	jsl_gossip__spread(g, m, JSL_GOSSIP__CLASS_FAULT);
}

void jsl_gossip__suspect(struct jsl_gossip *g, struct jsl_gossip__member *m,
			 uint64_t accuser)
{
	struct jsl_gossip__suspicion *s = &m->suspicion;

	assert(jsl_gossip__is_live(m) && m != g->self);
	if (m->row.state == JSL_GOSSIP_ALIVE) {
		begin(g, m, accuser);
		/* A few members probe it, too: independent confirmations shorten the
		 * suspicion. */
		if (accuser != g->opts.id &&
		    jsl_rng_below(&g->rng, jsl_gossip__n_live(g)) <
			    JSL_GOSSIP__CONFIRMERS)
			jsl_gossip__probe(g, m);
		return;
	}
	if (has_accused(s, accuser) || s->n_accusers > confirmations_wanted(g) ||
	    s->n_accusers == JSL_GOSSIP__ACCUSERS_MAX)
		return;
	s->accusers[s->n_accusers++] = accuser;
	suspect_rearm(g, m);
	jsl_gossip__spread(g, m, JSL_GOSSIP__CLASS_FAULT);
}

void jsl_gossip__told_failed(struct jsl_gossip *g, struct jsl_gossip__member *m,
			     uint64_t accuser)
{
	begin(g, m, accuser);
	m->suspicion.told = true;
	suspect_rearm(g, m);
	jsl_gossip__probe(g, m);
}

void jsl_gossip__bury(struct jsl_gossip *g, struct jsl_gossip__member *m,
		      enum jsl_gossip_state state, uint64_t accuser)
{
	bool failed = state == JSL_GOSSIP_FAILED;

	assert(m != g->self && (failed || state == JSL_GOSSIP_LEFT));
	m->probe.phase = JSL_GOSSIP__PHASE_IDLE;
	m->suspicion = (struct jsl_gossip__suspicion){0};
	m->row.accuser = failed ? accuser : 0;
	m->dead_us = m->looked_us = g->now_us;
	m->heard_us = 0;
	m->contact = false;
	if (failed)
		m->failed_inc = m->row.incarnation;
	jsl_gossip__set_state(g, m, state);
	jsl_gossip__changed(g, failed ? JSL_GOSSIP_FAILURE : JSL_GOSSIP_GONE, m);
	if (failed)
		jsl_gossip__look_later(g);
	jsl_gossip__spread(g, m,
			   failed ? JSL_GOSSIP__CLASS_FAULT : JSL_GOSSIP__CLASS_REFUTE);
}

/* Whether a second node got no answer either, or no third member can be asked (G5). */
static bool is_enough(const struct jsl_gossip *g, const struct jsl_gossip__suspicion *s)
{
	bool third = g->n_state[JSL_GOSSIP_ALIVE] > 1; /* this node counts, too */

	return s->n_accusers > 1 || s->seconded || s->told || !third;
}

/* Whether @m answered elsewhere within the last probe timeout. */
static bool was_heard(const struct jsl_gossip *g, const struct jsl_gossip__member *m)
{
	return m->heard_us != 0 && g->now_us - m->heard_us < g->probe_timeout_us;
}

void jsl_gossip__suspect_expire(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	struct jsl_gossip__suspicion *s = &m->suspicion;

	if (is_enough(g, s) && !was_heard(g, m)) {
		jsl_gossip__bury(g, m, JSL_GOSSIP_FAILED,
				 s->told ? s->accusers[0] : g->opts.id);
		return;
	}
	s->until_us = g->now_us + g->probe_timeout_us;
	if (m->probe.phase == JSL_GOSSIP__PHASE_IDLE)
		probe_indirect(g, m, g->now_us);
}

void jsl_gossip__refused(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	if (m == g->self || !jsl_gossip__is_live(m))
		return;
	jsl_gossip__suspect(g, m, g->opts.id);
	if (m->suspicion.refused_us == 0)
		m->suspicion.refused_us = g->now_us;
	suspect_rearm(g, m);
	probe_indirect(g, m, jsl_gossip__after_election(g));
}

/* ---- the answers to probes, and the next probe ---- */

/* No answer. Missing NACKs are a sign that this node is the slow one (LHA-Probe). */
static void fail(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	struct jsl_gossip__probe *p = &m->probe;

	jsl_gossip__health(g, p->n_asked > 0 ? (int)(p->n_asked - p->n_nacks) : 1);
	p->phase = JSL_GOSSIP__PHASE_IDLE;
	jsl_gossip__suspect(g, m, g->opts.id);
	m->suspicion.seconded |= p->n_nacks > 0;
}

void jsl_gossip__probe_expire(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	assert(m->probe.phase != JSL_GOSSIP__PHASE_IDLE);
	switch (m->probe.phase) {
	case JSL_GOSSIP__PHASE_IDLE: break;
	case JSL_GOSSIP__PHASE_FIRST:
		m->probe.phase = JSL_GOSSIP__PHASE_AGAIN;
		m->probe.until_us = g->now_us + timeout_us(g) / 2;
		ping(g, m);
		break;
	case JSL_GOSSIP__PHASE_AGAIN: go_indirect(g, m); break;
	case JSL_GOSSIP__PHASE_INDIRECT: fail(g, m); break;
	}
}

static void shuffle(struct jsl_gossip *g)
{
	for (size_t i = g->n_order; i > 1; i--) {
		size_t j = jsl_rng_below(&g->rng, i);
		struct jsl_gossip__member *m = g->order[i - 1];

		g->order[i - 1] = g->order[j];
		g->order[j] = m;
		g->order[i - 1]->place = i - 1;
		m->place = j;
	}
}

/* Small clusters keep their order, so that each member is probed once in every period. */
static struct jsl_gossip__member *next_in_order(struct jsl_gossip *g)
{
	if (++g->probe_cursor >= g->n_order) {
		g->probe_cursor = 0;
		if (jsl_gossip__n_live(g) > JSL_GOSSIP__SMALL)
			shuffle(g);
	}
	return g->order[g->probe_cursor];
}

void jsl_gossip__probe_next(struct jsl_gossip *g)
{
	size_t live = jsl_gossip__n_live(g);
	size_t share = live > 2 && live <= JSL_GOSSIP__SMALL ? live - 1 : 1;

	for (size_t i = 0; i < g->n_order; i++) {
		struct jsl_gossip__member *m = next_in_order(g);

		if (jsl_gossip__is_live(m) && m->probe.phase == JSL_GOSSIP__PHASE_IDLE) {
			jsl_gossip__probe(g, m);
			break;
		}
	}
	g->probe_us =
		jsl_gossip__jitter(g, g->probe_interval_us * (1 + g->health) / share);
}

void jsl_gossip__heard(struct jsl_gossip *g, struct jsl_gossip__member *m)
{
	m->heard_us = g->now_us;
	if (m->probe.phase != JSL_GOSSIP__PHASE_IDLE)
		jsl_gossip__probe_ack(g, m, m->probe.seq, false);
}

bool jsl_gossip__probe_ack(struct jsl_gossip *g, struct jsl_gossip__member *m,
			   uint64_t seq, bool direct)
{
	if (m->probe.phase == JSL_GOSSIP__PHASE_IDLE || m->probe.seq != seq)
		return false;
	m->probe.phase = JSL_GOSSIP__PHASE_IDLE;
	jsl_gossip__arm(g, m);
	jsl_gossip__health(g, -1);
	m->verified |= direct;
	if (m->row.state == JSL_GOSSIP_SUSPECT && m->suspicion.refused_us != 0) {
		m->suspicion.refused_us = 0;
		suspect_rearm(g, m);
	}
	if (m->contact && m->verified) {
		m->contact = false;
		jsl_gossip__sync(g, m);
	}
	return true;
}

void jsl_gossip__probe_nack(struct jsl_gossip *g, struct jsl_gossip__member *m,
			    uint64_t seq, uint64_t from)
{
	struct jsl_gossip__probe *p = &m->probe;

	if (p->phase != JSL_GOSSIP__PHASE_INDIRECT || p->seq != seq)
		return;
	for (uint32_t i = 0; i < p->n_asked; i++) {
		if (p->asked[i] != from)
			continue;
		p->asked[i] = 0;
		p->n_nacks++;
		m->suspicion.seconded |= m->row.state == JSL_GOSSIP_SUSPECT;
		break;
	}
	if (p->n_asked > 0 && p->n_nacks == p->n_asked)
		fail(g, m);
}

/* ---- probes on behalf of others ---- */

static struct jsl_gossip__relay *find_free_relay(struct jsl_gossip *g)
{
	for (size_t i = 0; i < JSL_GOSSIP__RELAYS_MAX; i++)
		if (g->relays[i].seq == 0)
			return &g->relays[i];
	return NULL;
}

static void relay_ping(struct jsl_gossip *g, const struct jsl_gossip__relay *relay)
{
	const struct jsl_gossip__member *m = jsl_gossip__find(g, relay->target);
	struct jsl_gossip_message *msg =
		jsl_gossip__begin(g, JSL_GOSSIP_PING, &relay->addr);

	msg->seq = relay->seq;
	msg->target = relay->target;
	g->bytes_max = relay->bytes_max;
	if (m != NULL && m->row.state == JSL_GOSSIP_SUSPECT)
		jsl_gossip__say(g, &m->row);
}

/* An address in our table is more reliable than the one in the request. */
void jsl_gossip__relay(struct jsl_gossip *g, const struct jsl_gossip_message *msg,
		       bool verified)
{
	const struct jsl_gossip__member *m = jsl_gossip__find(g, msg->target);
	struct jsl_gossip__relay *relay = find_free_relay(g);

	if (relay == NULL || msg->target == g->opts.id)
		return;
	*relay = (struct jsl_gossip__relay){
		.seq = jsl_rng_next(&g->rng) | 1,
		.target = msg->target,
		.addr = m != NULL ? m->row.addr : msg->target_addr,
		.origin_seq = msg->seq,
		.origin = msg->from_addr,
		.bytes_max =
			verified ? JSL_GOSSIP__BYTES_MAX : jsl_gossip__message_bytes(msg),
		.again_us = g->now_us + g->probe_timeout_us / 4,
		.nack_us = g->now_us + g->probe_timeout_us / 2,
		.until_us = g->now_us + g->probe_interval_us,
	};
	g->relay_us = jsl_min(g->relay_us, relay->again_us);
	relay_ping(g, relay);
}

static void relay_report(struct jsl_gossip *g, const struct jsl_gossip__relay *relay,
			 enum jsl_gossip_kind kind)
{
	struct jsl_gossip_message *msg = jsl_gossip__begin(g, kind, &relay->origin);

	msg->seq = relay->origin_seq;
	msg->target = relay->target;
	g->bytes_max = relay->bytes_max;
	jsl_gossip__piggyback(g);
}

void jsl_gossip__relay_ack(struct jsl_gossip *g, uint64_t from, uint64_t seq)
{
	for (size_t i = 0; i < JSL_GOSSIP__RELAYS_MAX; i++) {
		struct jsl_gossip__relay *relay = &g->relays[i];

		if (relay->seq == 0 || relay->seq != seq || relay->target != from)
			continue;
		relay->seq = 0;
		relay_report(g, relay, JSL_GOSSIP_ACK);
		return;
	}
}

static void relay_expire(struct jsl_gossip *g, struct jsl_gossip__relay *relay)
{
	if (relay->until_us <= g->now_us) {
		relay->seq = 0;
	} else if (relay->nack_us <= g->now_us) {
		relay->nack_us = JSL_GOSSIP__NEVER;
		relay_report(g, relay, JSL_GOSSIP_NACK);
	} else if (relay->again_us <= g->now_us) {
		relay->again_us = JSL_GOSSIP__NEVER;
		relay_ping(g, relay);
	}
}

static uint64_t relay_deadline(const struct jsl_gossip__relay *relay)
{
	uint64_t at = jsl_min(relay->nack_us, relay->until_us);

	return jsl_min(at, relay->again_us);
}

void jsl_gossip__relay_expire(struct jsl_gossip *g)
{
	uint64_t at = JSL_GOSSIP__NEVER;

	if (g->relay_us > g->now_us)
		return;
	for (size_t i = 0; i < JSL_GOSSIP__RELAYS_MAX; i++) {
		struct jsl_gossip__relay *relay = &g->relays[i];

		if (relay->seq != 0 && !jsl_gossip__is_full(g))
			relay_expire(g, relay);
		if (relay->seq != 0)
			at = jsl_min(at, relay_deadline(relay));
	}
	g->relay_us = at;
}

/* News and the search for dead members keep their pace. */
void jsl_gossip__set_stretch(struct jsl_gossip *g, uint64_t stretch)
{
	g->probe_timeout_us = g->opts.probe_timeout_us * stretch;
	g->probe_interval_us = g->opts.probe_interval_us * stretch;
}
