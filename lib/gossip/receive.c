/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Incoming messages and their answers. A message has no effect if it is malformed, if it
 * is from an earlier boot of its sender, or if it is a ping for another node.
 *
 * Until the sender has answered a ping, no answer is larger than its request (G7), so
 * that a forged address cannot be flooded. Such a sender gets an ACK that fits. A SYNC
 * from it is answered with a bare PING, and the digests are exchanged after the ACK.
 */

#include <assert.h>
#include <stddef.h>

#include <jsl/err.h>

#include "base/util.h"
#include "gossip/gossip_int.h"

/* Returns 0; JSL_E_MALFORMED, JSL_E_LIMIT, JSL_E_UNBOUND. */
static int check(const struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	int r = 0;

	if (msg->kind < JSL_GOSSIP_PING || msg->kind >= JSL_GOSSIP_KIND_END)
		return JSL_E_MALFORMED;
	if (msg->from == 0 || msg->boot == 0)
		return JSL_E_MALFORMED;
	if (msg->boot > JSL_GOSSIP__BOOT_MAX)
		return JSL_E_LIMIT;
	if (msg->n_news > JSL_GOSSIP_NEWS_MAX || (msg->n_news > 0 && msg->news == NULL))
		return JSL_E_MALFORMED;
	if (msg->kind == JSL_GOSSIP_PING && msg->target != 0 && msg->target != g->opts.id)
		return JSL_E_UNBOUND;
	if (msg->kind == JSL_GOSSIP_PING_REQ &&
	    (msg->target == 0 || msg->target_addr.port == 0))
		return JSL_E_MALFORMED;
	for (size_t i = 0; r == 0 && i < msg->n_news; i++)
		r = jsl_gossip__check_entry(&msg->news[i]);
	return r;
}

/* Whether the boot of the sender has ended. */
static bool is_stale(const struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	const struct jsl_gossip__member *m = jsl_gossip__find(g, msg->from);
	const struct jsl_gossip__tomb *t = jsl_gossip__tomb_find(g, msg->from);

	return (m != NULL && msg->boot < m->row.boot) ||
	       (t != NULL && msg->boot < t->boot && msg->boot <= t->sure);
}

/* The row of the sender, if it is known in the same boot; or NULL. */
static struct jsl_gossip__member *sender(const struct jsl_gossip *g,
					 const struct jsl_gossip_message *msg)
{
	struct jsl_gossip__member *m = jsl_gossip__find(g, msg->from);

	return m != NULL && m->row.boot == msg->boot ? m : NULL;
}

/* Whether the sender has the id of a member that is alive at another address. */
static bool claims(const struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	const struct jsl_gossip__member *m = jsl_gossip__find(g, msg->from);

	return m != NULL && jsl_gossip__is_claim(m, msg->boot, &msg->from_addr);
}

/* Tell the sender if it counts as suspect or failed here, so that it can refute. */
static void say_sender(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	const struct jsl_gossip__member *m = jsl_gossip__find(g, msg->from);
	const struct jsl_gossip__tomb *t = jsl_gossip__tomb_find(g, msg->from);
	struct jsl_gossip_entry e;

	if (m != NULL && (m->row.state != JSL_GOSSIP_ALIVE || claims(g, msg))) {
		jsl_gossip__say_bare(g, &m->row);
	} else if (t != NULL && t->boot == msg->boot) {
		jsl_gossip__tomb_entry(g, t, &e);
		jsl_gossip__say(g, &e);
	}
}

/*
 * Tell the sender that we are alive, and that it counts as suspect or failed here. If
 * only one of the two fits, it is the first. The second goes into an ACK only: two nodes
 * that accuse each other in NEWS would never stop.
 */
static void put_right(struct jsl_gossip *g, const struct jsl_gossip_message *msg,
		      enum jsl_gossip_kind kind, bool introduce)
{
	bool both = g->bytes + 2 * (size_t)JSL_GOSSIP__BYTES_ENTRY <= g->bytes_max ||
		    claims(g, msg);

	if (kind == JSL_GOSSIP_ACK && both)
		say_sender(g, msg);
	if (introduce || g->correct)
		jsl_gossip__say_self(g);
	if (kind == JSL_GOSSIP_ACK && !both)
		say_sender(g, msg);
	g->correct = false;
}

/* Begin an answer to @msg. It corrects what @msg says about this node. @introduce: add
 * our row in any case. */
static struct jsl_gossip_message *answer(struct jsl_gossip *g,
					 const struct jsl_gossip_message *msg,
					 enum jsl_gossip_kind kind, bool introduce)
{
	const struct jsl_gossip__member *m = sender(g, msg);
	struct jsl_gossip_message *reply = jsl_gossip__begin(g, kind, &msg->from_addr);
	size_t request = jsl_gossip__message_bytes(msg);

	if ((m == NULL || !m->verified) && request < g->bytes_max)
		g->bytes_max = request;
	put_right(g, msg, kind, introduce);
	jsl_gossip__piggyback(g);
	return reply;
}

/* A ping with target 0 comes from a node that looks for members at a seed. */
static void on_ping(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	struct jsl_gossip__member *m = sender(g, msg);
	struct jsl_gossip_message *ack = answer(g, msg, JSL_GOSSIP_ACK, msg->target == 0);

	ack->seq = msg->seq;
	if (msg->target == 0 && m != NULL && jsl_gossip__is_live(m)) {
		if (m->verified) {
			jsl_gossip__sync(g, m);
		} else {
			m->contact = true;
			jsl_gossip__probe(g, m);
		}
	}
}

static void on_ack(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	struct jsl_gossip__member *m = sender(g, msg);

	if (msg->target != 0 && msg->target != msg->from) {
		m = jsl_gossip__find(g, msg->target);
		if (m != NULL)
			jsl_gossip__probe_ack(g, m, msg->seq, false);
		return;
	}
	if (m != NULL && jsl_gossip__probe_ack(g, m, msg->seq, true))
		return;
	jsl_gossip__relay_ack(g, msg->from, msg->seq);
}

static void on_nack(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	struct jsl_gossip__member *m = jsl_gossip__find(g, msg->target);

	if (m != NULL)
		jsl_gossip__probe_nack(g, m, msg->seq, msg->from);
}

/* Tell a sender that its row was removed here after a failure. */
static void tell_dead(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	const struct jsl_gossip__tomb *t = jsl_gossip__tomb_find(g, msg->from);
	size_t request = jsl_gossip__message_bytes(msg);

	if (t == NULL || t->boot != msg->boot ||
	    request < JSL_GOSSIP__BYTES_MESSAGE + JSL_GOSSIP__BYTES_ENTRY)
		return;
	jsl_gossip__begin(g, JSL_GOSSIP_NEWS, &msg->from_addr);
	say_sender(g, msg);
}

/* R16: tell a sender with a lower boot than the known one about that. */
static void tell_boot(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	const struct jsl_gossip__member *m = jsl_gossip__find(g, msg->from);
	const struct jsl_gossip__tomb *t = jsl_gossip__tomb_find(g, msg->from);
	size_t request = jsl_gossip__message_bytes(msg);
	struct jsl_gossip_entry e;

	if (msg->kind != JSL_GOSSIP_PING ||
	    request < JSL_GOSSIP__BYTES_MESSAGE + JSL_GOSSIP__BYTES_ENTRY)
		return;
	jsl_gossip__begin(g, JSL_GOSSIP_NEWS, &msg->from_addr);
	if (m != NULL) {
		jsl_gossip__say_bare(g, &m->row);
	} else if (t != NULL) {
		jsl_gossip__tomb_entry(g, t, &e);
		jsl_gossip__say(g, &e);
	}
}

static void on_sync(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	struct jsl_gossip__member *m = sender(g, msg);

	if (m == NULL) {
		tell_dead(g, msg);
	} else if (m->verified) {
		jsl_gossip__sync_answer(g, m, msg);
	} else if (jsl_gossip__is_live(m)) {
		m->contact = true;
		jsl_gossip__probe(g, m);
	}
}

static void on_ping_req(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	struct jsl_gossip__member *m = sender(g, msg);

	if (m != NULL)
		jsl_gossip__relay(g, msg, m->verified);
}

/*
 * The rows are merged already. A sender that missed a death would keep that member until
 * its turn to be probed, which takes minutes in a large cluster. So it gets a suspicion,
 * which a member that is alive after all can refute.
 */
static void on_news(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	const struct jsl_gossip__member *m = sender(g, msg);
	bool begun = false;

	if (m == NULL || !m->verified || jsl_gossip__is_spent(g))
		return;
	for (size_t i = 0; i < msg->n_news; i++) {
		const struct jsl_gossip__tomb *t =
			jsl_gossip__tomb_find(g, msg->news[i].id);
		struct jsl_gossip_entry e;

		if (t == NULL || t->boot != msg->news[i].boot ||
		    msg->news[i].state != JSL_GOSSIP_ALIVE)
			continue;
		if (!begun)
			jsl_gossip__begin(g, JSL_GOSSIP_NEWS, &m->row.addr);
		begun = true;
		jsl_gossip__tomb_entry(g, t, &e);
		e.state = JSL_GOSSIP_SUSPECT;
		jsl_gossip__say(g, &e);
	}
}

/* The name of each kind of message in the log, and its handler. */
static const struct {
	const char *name;
	void (*fn)(struct jsl_gossip *g, const struct jsl_gossip_message *msg);
} kinds[] = {
	[JSL_GOSSIP_PING] = {"ping", on_ping},
	[JSL_GOSSIP_PING_REQ] = {"ping request", on_ping_req},
	[JSL_GOSSIP_ACK] = {"ack", on_ack},
	[JSL_GOSSIP_NACK] = {"nack", on_nack},
	[JSL_GOSSIP_SYNC] = {"sync", on_sync},
	[JSL_GOSSIP_NEWS] = {"table", on_news},
};

_Static_assert(JSL_COUNT(kinds) == JSL_GOSSIP_KIND_END,
	       "each kind of message needs a row");

const char *jsl_gossip__kind_str(enum jsl_gossip_kind kind)
{
	assert(kind >= JSL_GOSSIP_PING && kind < JSL_GOSSIP_KIND_END);
	return kinds[kind].name;
}

void jsl_gossip__receive(struct jsl_gossip *g, const struct jsl_gossip_message *msg)
{
	if (msg->from == g->opts.id) {
		jsl_gossip__conflict_receive(g, msg);
		return;
	}
	g->refused = check(g, msg);
	if (g->refused == 0 && is_stale(g, msg)) {
		g->refused = JSL_E_STALE;
		tell_boot(g, msg);
	}
	if (g->refused != 0)
		return;
	g->correct = false;
	g->from = msg->from;
	for (size_t i = 0; i < msg->n_news; i++)
		jsl_gossip__merge(g, &msg->news[i], msg->from, msg->boot);
	kinds[msg->kind].fn(g, msg);
	if (g->correct)
		answer(g, msg, JSL_GOSSIP_NEWS, true);
}
