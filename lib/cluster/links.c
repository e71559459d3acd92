/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Links between nodes. Every node keeps one link to the leader. The leader accepts links
 * from all nodes and closes them when it stops leading. The first message in each
 * direction is a HELLO, which identifies the sender.
 */

#include <stdlib.h>

#include "base/list.h"
#include "base/rule.h"
#include "cluster/cluster_int.h"
#include "election/election_int.h"

/* ---- checking whether the leader's process has ended ---- */

/*
 * R13: when the link to the leader ends without a goodbye, or a heartbeat is overdue,
 * this node connects to the leader's port. If the connection is refused, the process has
 * ended. An accepted connection proves nothing, because the kernel accepts connections
 * for a dying process until it closes the port. So the check is repeated a few times,
 * some milliseconds apart. The connection stays open meanwhile: closing the port resets
 * it, and the next connect follows at once.
 */

/* Connects in one check, and the pause after the first; the pause doubles. */
#define TRIES	 4
#define PAUSE_US UINT64_C(4000)

static bool is_trusted(const struct jsl_cluster *c, const struct jsl_addr *addr)
{
	return c->trust == JSL_NODE_TRUST_YES ||
	       (c->trust == JSL_NODE_TRUST_AUTO && jsl_addr_is_loopback(addr));
}

static bool is_followed(const struct jsl_cluster *c, struct jsl_election_leader of)
{
	return !c->leading && of.epoch != 0 && c->leader.epoch == of.epoch &&
	       c->leader.id == of.id && of.id != c->self.id;
}

static void stop_check(struct jsl_cluster *c)
{
	uint64_t link = c->check.link;

	c->check = (struct jsl_cluster_check){.again_us = UINT64_MAX};
	if (link != 0)
		c->io->close(c->arg, link, false);
}

static void try_leader(struct jsl_cluster *c)
{
	struct jsl_cluster_check *check = &c->check;
	struct jsl_addr addr;

	if (jsl_cluster__is_same_leader(check->of, c->leader))
		check->of = c->leader; /* it may have raised its epoch (R10) */
	if (!is_followed(c, check->of) || check->tries == 0 ||
	    !jsl_cluster__find_addr(c, check->of.id, &addr)) {
		stop_check(c);
		return;
	}
	check->tries--;
	check->link = c->next_link++;
	check->begun_us = c->now_us;
	check->again_us = c->now_us + JSL_CLUSTER_CONNECT_US;
	c->io->connect(c->arg, check->link, &addr);
}

void jsl_cluster__check_leader(struct jsl_cluster *c)
{
	if (!jsl_cluster__is_same_leader(c->check.of, c->leader))
		stop_check(c); /* it concerns an earlier leader */
	if (c->check.tries > 0 || c->check.link != 0 || !is_followed(c, c->leader))
		return;
	c->check.of = c->leader;
	c->check.tries = TRIES;
	c->check.pause_us = PAUSE_US;
	try_leader(c);
}

static void report_refusal(struct jsl_cluster *c, struct jsl_election_leader of,
			   uint64_t begun_us)
{
	struct jsl_election_event ev = {
		.type = JSL_ELECTION_EV_REFUSED, .leader = of, .begun_us = begun_us};
	struct jsl_gossip_event refused = {.type = JSL_GOSSIP_EV_REFUSED, .id = of.id};
	struct jsl_addr addr;

	if (is_followed(c, of) && jsl_cluster__find_addr(c, of.id, &addr)) {
		ev.trusted = is_trusted(c, &addr);
		(void)jsl_cluster__step_election(c, &ev);
	}
	jsl_cluster__step_gossip(c, &refused);
}

static void check_connected(struct jsl_cluster *c)
{
	c->check.again_us = c->now_us + c->check.pause_us;
	c->check.pause_us *= 2;
}

static void check_closed(struct jsl_cluster *c, enum jsl_cluster_close close)
{
	struct jsl_cluster_check check = c->check;

	c->check.link = 0;
	if (close != JSL_CLUSTER_CLOSE_REFUSED) {
		try_leader(c);
		return;
	}
	stop_check(c);
	report_refusal(c, check.of, check.begun_us);
}

static void check_timer(struct jsl_cluster *c)
{
	uint64_t link = c->check.link;

	if (c->now_us < c->check.again_us)
		return;
	c->check.link = 0;
	if (link != 0)
		c->io->close(c->arg, link, false);
	try_leader(c);
}

static struct jsl_cluster_hello make_hello(const struct jsl_cluster *c, bool leading)
{
	return (struct jsl_cluster_hello){
		.node = c->self,
		.worker = c->worker != NULL,
		.submitter = true,
		.leading = leading,
		.leader = jsl_election_leader(c->election, c->now_us),
		.journal = c->journal != NULL,
		.service = c->service,
		.knows_needs = true,
		.features = c->meta.features,
		.ops = true,
		.barriers = true,
		.replica = c->is_replica,
		.applied = c->journal != NULL ? jsl_journal_applied(c->journal) : 0,
	};
}

/* ---- outgoing: the link to the leader ---- */

/* Tells worker and submitter that the link is up or down. Returns 0, or the error of the
 * one that could not accept a link that is up. */
static int uplink_event(struct jsl_cluster *c, bool up, bool clean)
{
	int r = 0;

	struct jsl_queue_event ev = {
		.type = up ? JSL_QUEUE_EV_LINK_UP : JSL_QUEUE_EV_LINK_DOWN,
		.link = c->uplink.id,
		.node = {.id = c->uplink.to.id},
		.leader = c->uplink.to,
		.ignores_needs = c->uplink.ignores_needs,
		.clean = clean,
	};

	c->uplink.up = up;
	if (!up)
		jsl_cluster__service_lost(c);
	if (c->worker != NULL)
		r = jsl_cluster__step_worker(c, &ev);
	if (r == 0 || !up)
		r = jsl_cluster__step_submitter(c, &ev);
	return r;
}

/* Closes the link to the leader, if there is one. */
void jsl_cluster__disconnect_leader(struct jsl_cluster *c, bool goodbye)
{
	uint64_t id = c->uplink.id;

	if (c->uplink.up)
		(void)uplink_event(c, false, goodbye);
	c->uplink = (struct jsl_cluster_uplink){0};
	if (id != 0)
		c->io->close(c->arg, id, goodbye);
}

static void connect_uplink(struct jsl_cluster *c)
{
	struct jsl_addr addr;

	c->uplink.id = 0;
	c->uplink.deadline_us = c->now_us + c->uplink.retry_us;
	if (!jsl_cluster__find_addr(c, c->uplink.to.id, &addr))
		return;
	c->uplink.id = c->next_link++;
	c->uplink.begun_us = c->now_us;
	c->uplink.deadline_us =
		c->now_us + jsl_cluster__connect_us(c, c->uplink.retry_us);
	c->io->connect(c->arg, c->uplink.id, &addr);
}

static void retry_uplink(struct jsl_cluster *c)
{
	uint64_t retry = c->uplink.retry_us;

	c->uplink.id = 0;
	c->uplink.deadline_us = c->now_us + retry;
	c->uplink.retry_us = retry * 2 < JSL_CLUSTER_RETRY_MAX_US
				     ? retry * 2
				     : JSL_CLUSTER_RETRY_MAX_US;
}

static void abandon_uplink(struct jsl_cluster *c)
{
	c->io->close(c->arg, c->uplink.id, false);
	retry_uplink(c);
}

/*
 * Connects to the current leader. While there is none, the old link stays: the old leader
 * may return, and by Q5 the worker goes on with its jobs.
 */
void jsl_cluster__connect_leader(struct jsl_cluster *c)
{
	if (c->left || c->leading || c->leader.epoch == 0 || c->leader.id == c->self.id)
		return;
	if (jsl_cluster__is_same_leader(c->uplink.to, c->leader)) {
		c->uplink.to = c->leader; /* it may have raised its epoch (R10) */
		return;
	}
	jsl_cluster__disconnect_leader(c, false);
	c->uplink.to = c->leader;
	c->uplink.retry_us = JSL_CLUSTER_RETRY_MIN_US;
	connect_uplink(c);
}

static void uplink_hello(struct jsl_cluster *c, const struct jsl_cluster_hello *hello)
{
	if (c->uplink.up)
		return;
	if (!hello->leading || hello->node.id != c->uplink.to.id ||
	    hello->leader.epoch < c->uplink.to.epoch) {
		abandon_uplink(c);
		return;
	}
	c->uplink.ignores_needs = !hello->knows_needs;
	if (uplink_event(c, true, false) < 0) {
		(void)uplink_event(c, false, false);
		abandon_uplink(c);
		return;
	}
	c->uplink.retry_us = JSL_CLUSTER_RETRY_MIN_US;
	c->uplink.deadline_us = UINT64_MAX;
	c->connect_waits = 2 * (c->now_us - c->uplink.begun_us) / JSL_CLUSTER_CONNECT_US;
	c->uplink.journal = hello->journal;
	c->uplink.service = hello->service;
	c->uplink.ops = hello->ops;
	c->uplink.barriers = hello->barriers;
	c->caller.index = hello->applied;
}

static void uplink_closed(struct jsl_cluster *c, enum jsl_cluster_close close)
{
	if (c->uplink.up)
		(void)uplink_event(c, false, close == JSL_CLUSTER_CLOSE_CLEAN);
	retry_uplink(c);
	if (close == JSL_CLUSTER_CLOSE_REFUSED)
		report_refusal(c, c->uplink.to, c->uplink.begun_us);
	else if (close == JSL_CLUSTER_CLOSE_LOST)
		jsl_cluster__check_leader(c);
}

/* ---- incoming: links of other nodes, while this node leads ---- */

static int incoming_event(struct jsl_cluster *c, const struct jsl_cluster_link *l,
			  bool up, const struct jsl_cluster_hello *hello, bool clean)
{
	struct jsl_queue_event ev = {
		.type = up ? JSL_QUEUE_EV_LINK_UP : JSL_QUEUE_EV_LINK_DOWN,
		.link = l->id,
		.node = l->peer,
		.worker = hello != NULL && hello->worker,
		.submitter = hello != NULL && hello->submitter,
		.features = hello != NULL ? hello->features : 0,
		.clean = clean,
	};

	return jsl_cluster__step_leader(c, &ev);
}

static void remove_link(struct jsl_cluster *c, struct jsl_cluster_link *l, bool clean)
{
	jsl_map_remove(&c->links, &l->node);
	jsl_cluster__service_link(c, l, false);
	if (l->up && l->journal)
		jsl_cluster__journal_peer(c, l->peer.id, false);
	else if (l->up)
		(void)incoming_event(c, l, false, NULL, clean);
	free(l);
}

/* A node has one link of each kind: a new link replaces the old one. */
static void close_older(struct jsl_cluster *c, struct jsl_cluster_link *older)
{
	uint64_t id = older->id;

	remove_link(c, older, false);
	c->io->close(c->arg, id, false);
}

/* Returns NULL if this node does not lead, if a newer process of that node is connected,
 * or without memory. */
static struct jsl_cluster_link *add_link(struct jsl_cluster *c, uint64_t link,
					 const struct jsl_cluster_hello *hello)
{
	struct jsl_cluster_link *older = jsl_cluster__find_link_of(
		c, hello->node.id, hello->journal && c->journal != NULL);
	struct jsl_cluster_link *l;

	if (!c->leading || !jsl_election_is_leader(c->election, c->now_us, NULL) ||
	    (older != NULL && older->peer.boot > hello->node.boot))
		return NULL;
	l = calloc(1, sizeof(*l));
	if (l == NULL)
		return NULL;
	l->id = link;
	l->journal = hello->journal && c->journal != NULL;
	l->peer = hello->node;
	if (jsl_map_put(&c->links, jsl_key_u64(link), &l->node) < 0) {
		free(l);
		return NULL;
	}
	if (older != NULL)
		close_older(c, older);
	return l;
}

/* L41: true if @hello asks for the journal, but its voter may run on an old directory. */
static bool must_vote_first(const struct jsl_cluster *c,
			    const struct jsl_cluster_hello *hello)
{
	return c->leading && hello->journal && JSL_RULE(L41) &&
	       jsl_election__is_unchecked(c->election, hello->node.id, hello->node.boot);
}

static void send_list(struct jsl_cluster *c, uint64_t to)
{
	struct jsl_election_update up;

	jsl_election__send_list(c->election, c->now_us, to, &up);
	(void)jsl_cluster__apply_election(c, &up);
}

static void incoming_hello(struct jsl_cluster *c, uint64_t link,
			   const struct jsl_cluster_hello *hello)
{
	bool waits = must_vote_first(c, hello);
	struct jsl_cluster_link *l = waits ? NULL : add_link(c, link, hello);
	struct jsl_cluster_hello answer = make_hello(c, l != NULL);

	c->io->send_hello(c->arg, link, &answer);
	if (l != NULL && l->journal) {
		l->up = true;
		if (jsl_cluster__journal_accept(c, hello) == 0)
			return;
	} else if (l != NULL && incoming_event(c, l, true, hello, false) == 0) {
		l->up = true;
		l->service = hello->service;
		l->worker = hello->worker;
		jsl_cluster__service_link(c, l, true);
		return;
	}
	/* No core uses the link. Left open, it would drop all messages. */
	if (l != NULL)
		remove_link(c, l, false);
	c->io->close(c->arg, link, false);
	if (waits && !c->saving)
		send_list(c, hello->node.id);
}

/* G5: a link that ends without a goodbye may mean that the process has died: gossip
 * probes the node at once. */
static void incoming_closed(struct jsl_cluster *c, struct jsl_cluster_link *l,
			    enum jsl_cluster_close close)
{
	struct jsl_gossip_event suspect = {.type = JSL_GOSSIP_EV_REFUSED,
					   .id = l->peer.id};
	bool clean = close == JSL_CLUSTER_CLOSE_CLEAN || l->journal;

	remove_link(c, l, clean);
	if (!clean)
		jsl_cluster__step_gossip(c, &suspect);
}

/* The queue has forgotten the links already when this node stops leading. */
void jsl_cluster__close_incoming(struct jsl_cluster *c)
{
	for (;;) {
		struct jsl_map_node *n = jsl_map_next(&c->links, NULL);
		struct jsl_cluster_link *l;

		if (n == NULL)
			break;
		l = jsl_container_of(n, struct jsl_cluster_link, node);
		jsl_map_remove(&c->links, n);
		if (l->journal)
			jsl_cluster__journal_peer(c, l->peer.id, false);
		c->io->close(c->arg, l->id, false);
		free(l);
	}
}

void jsl_cluster__links_deinit(struct jsl_cluster *c)
{
	for (;;) {
		struct jsl_map_node *n = jsl_map_next(&c->links, NULL);

		if (n == NULL)
			break;
		jsl_map_remove(&c->links, n);
		free(jsl_container_of(n, struct jsl_cluster_link, node));
	}
	jsl_map_deinit(&c->links);
}

/* ---- events ---- */

void jsl_cluster__link_open(struct jsl_cluster *c, uint64_t link)
{
	struct jsl_cluster_hello hello = make_hello(c, false);

	/* Without a flag, the link is for the queue. */
	hello.journal = link == c->journal_link.id;
	if (link == c->uplink.id || hello.journal)
		c->io->send_hello(c->arg, link, &hello);
	else if (link == c->check.link)
		check_connected(c);
}

/* End @link from this side. The part that still needs a link opens a new one. */
static void drop_link(struct jsl_cluster *c, uint64_t link)
{
	c->io->close(c->arg, link, false);
	jsl_cluster__link_closed(c, link, JSL_CLUSTER_CLOSE_LOST);
}

void jsl_cluster__link_hello(struct jsl_cluster *c, uint64_t link,
			     const struct jsl_cluster_hello *hello)
{
	if (hello->node.id == 0 || hello->node.boot == 0 ||
	    hello->node.id == c->self.id || hello->node.id == JSL_SERVICE_ID) {
		drop_link(c, link);
	} else if (link == c->uplink.id) {
		uplink_hello(c, hello);
	} else if (link == c->journal_link.id) {
		jsl_cluster__journal_hello(c, hello);
	} else if (jsl_cluster__find_link(c, link) == NULL) {
		incoming_hello(c, link, hello);
	}
}

int jsl_cluster__link_queue(struct jsl_cluster *c, const struct jsl_queue_message *m)
{
	struct jsl_queue_event ev = {.type = JSL_QUEUE_EV_MESSAGE, .message = m};
	struct jsl_cluster_link *l = jsl_cluster__find_link(c, m->link);
	int r = 0;

	if (m->link == c->uplink.id && c->uplink.up)
		r = jsl_cluster__receive_from_leader(c, m);
	else if (l != NULL && l->up)
		r = jsl_cluster__step_leader(c, &ev);
	if (r < 0)
		drop_link(c, m->link);
	return r;
}

void jsl_cluster__link_closed(struct jsl_cluster *c, uint64_t link,
			      enum jsl_cluster_close close)
{
	struct jsl_cluster_link *l = jsl_cluster__find_link(c, link);

	if (link != 0 && link == c->uplink.id)
		uplink_closed(c, close);
	else if (link != 0 && link == c->journal_link.id)
		jsl_cluster__journal_closed(c);
	else if (link != 0 && link == c->check.link)
		check_closed(c, close);
	else if (l != NULL)
		incoming_closed(c, l, close);
}

int jsl_cluster__link_journal(struct jsl_cluster *c, uint64_t link,
			      struct jsl_journal_message *m)
{
	const struct jsl_cluster_link *l = jsl_cluster__find_link(c, link);
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_MESSAGE, .message = m};
	bool of_leader = link == c->journal_link.id && c->journal_link.up;
	int r;

	if (of_leader)
		m->from = c->journal_link.to.id;
	else if (l != NULL && l->up && l->journal)
		m->from = l->peer.id;
	else
		return 0;
	m->to = c->self.id;
	r = jsl_cluster__step_journal(c, &ev);
	if (r < 0)
		drop_link(c, link); /* the next link begins with a STATE */
	return r;
}

/* An incoming link that came up before the journal knew its node; 0: none. */
static uint64_t find_missed(const struct jsl_cluster *c)
{
	jsl_map_foreach (it, &c->links) {
		const struct jsl_cluster_link *l =
			jsl_container_of(it, struct jsl_cluster_link, node);

		if (l->journal && l->up &&
		    jsl_journal_misses_link(c->journal, l->peer.id))
			return l->id;
	}
	return 0;
}

void jsl_cluster__renew_journal_links(struct jsl_cluster *c)
{
	uint64_t link;

	if (c->journal == NULL)
		return;
	if (c->journal_link.up &&
	    jsl_journal_misses_link(c->journal, c->journal_link.to.id))
		jsl_cluster__journal_disconnect(c);
	while ((link = find_missed(c)) != 0)
		drop_link(c, link);
}

static void uplink_timer(struct jsl_cluster *c)
{
	if (c->uplink.to.epoch == 0 || c->uplink.up || c->now_us < c->uplink.deadline_us)
		return;
	if (c->uplink.id == 0) {
		connect_uplink(c);
		return;
	}
	if (c->connect_waits < JSL_CLUSTER_CONNECT_WAITS)
		c->connect_waits = 2 * c->connect_waits + 1;
	abandon_uplink(c);
}

void jsl_cluster__links_timer(struct jsl_cluster *c)
{
	uplink_timer(c);
	check_timer(c);
}
