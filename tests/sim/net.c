/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The surroundings of a simulated node: datagrams, which are delayed, lost, duplicated
 * and reordered; its disk; and the history, which acts as the program that owns the node.
 * Connections are in conn.c.
 */

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "history.h"

struct world_datagram {
	bool is_election;
	struct jsl_election_message election;
	struct jsl_stamp stamp;
	struct jsl_gossip_message gossip;
	struct jsl_gossip_entry news[]; /* gossip.n_news of them */
};

static int index_of(struct world_node *n)
{
	return (int)(n - net_world(n)->nodes);
}

uint64_t net_delay(struct world *w, int from, int to)
{
	return w->delay_min + jsl_rng_below(&w->rng, w->delay_max - w->delay_min + 1) +
	       w->links[from][to].delay_us;
}

static bool chance(struct world *w, uint32_t ppm)
{
	return ppm > 0 && jsl_rng_below(&w->rng, 1000000) < ppm;
}

/* ---- datagrams ---- */

static void send_datagram(struct world_node *n, const struct jsl_addr *to,
			  const struct world_datagram *d)
{
	struct world *w = net_world(n);
	int from = index_of(n), dest = (int)to->port - 1;
	int copies = 1;

	if (n->dying || dest < 0 || dest >= w->n_nodes || w->cut[from][dest] ||
	    w->nodes[dest].deaf || chance(w, w->loss_ppm) ||
	    chance(w, w->links[from][dest].loss_ppm))
		return;
	if (chance(w, w->dup_ppm))
		copies++;
	for (; copies > 0; copies--) {
		size_t news = d->gossip.n_news * sizeof(d->news[0]);
		struct world_datagram *copy = malloc(sizeof(*copy) + news);
		uint64_t delay = net_delay(w, from, dest);

		delay += world_slow_us(w, w->slow.trip_us / 2);
		if (chance(w, w->late_ppm)) /* late: many later ones arrive first */
			delay += jsl_rng_below(&w->rng, w->late_us);

		assert(copy != NULL);
		*copy = *d;
		if (news > 0)
			memcpy(copy->news, d->gossip.news, news);
		copy->gossip.news = copy->news;
		world_push(w, (struct world_event){
				      .at = w->now + delay,
				      .what = WORLD_DATAGRAM,
				      .node = dest, /* in any of its processes */
				      .data = copy});
	}
}

static void send_election(void *arg, const struct jsl_addr *to,
			  const struct jsl_election_message *m)
{
	struct world_node *n = arg;
	struct world_datagram d = {.is_election = true,
				   .election = *m,
				   .stamp = jsl_cluster_stamp(n->cluster)};

	send_datagram(n, to, &d);
}

static void send_gossip(void *arg, const struct jsl_gossip_message *m)
{
	struct world_node *n = arg;
	struct world_datagram d = {.gossip = *m};

	assert(m->n_news <= JSL_GOSSIP_NEWS_MAX);
	d.gossip.from_addr = (struct jsl_addr){.port = (uint16_t)(index_of(n) + 1)};
	send_datagram(n, &m->to, &d);
}

void net_datagram(struct world *w, const struct world_event *ev)
{
	struct world_datagram *d = ev->data;

	(void)world_step(w, ev->node,
			 (struct jsl_cluster_event){
				 .type = d->is_election ? JSL_CLUSTER_EV_ELECTION
							: JSL_CLUSTER_EV_GOSSIP,
				 .election = &d->election,
				 .stamp = d->stamp,
				 .gossip = &d->gossip,
			 });
}

/* ---- disks and the owner ---- */

/* The node goes on, and hears of it later. */
static int save_later(struct world *w, struct world_node *n,
		      const struct jsl_election_record *record)
{
	bool stalls = jsl_rng_below(&w->disk_rng, 50) == 0;
	uint64_t most = stalls ? MS(2000) : w->save_us;

	assert(n->next.boot_count == 0);
	n->next = *record;
	world_push(w,
		   (struct world_event){.at = w->now + jsl_rng_below(&w->disk_rng, most),
					.what = WORLD_SAVED,
					.node = index_of(n),
					.life = n->life});
	return 1;
}

void net_save(struct world *w, int node)
{
	struct world_node *n = &w->nodes[node];

	if (n->next.boot_count == 0)
		return;
	rules_of_record(w, node, &n->next);
	n->record = n->next;
	n->has_record = true;
	n->next.boot_count = 0;
}

/* The process may die in a write. The record has two slots, so the disk then has the new
 * record or the one before. */
static int persist(void *arg, const struct jsl_election_record *record)
{
	struct world_node *n = arg;
	struct world *w = net_world(n);

	if (n->dying)
		return -EIO;
	if (n->disk_full)
		return -ENOSPC;
	if (w->save_us > 0 && jsl_rng_below(&w->disk_rng, 4) != 0)
		return save_later(w, n, record);
	n->dying = chance(w, w->torn_ppm);
	if (n->dying)
		world_note(w, "%" PRIu64 " dies as it writes", n->id);
	if (!n->dying || jsl_rng_below(&w->rng, 2) == 0) {
		rules_of_record(w, index_of(n), record);
		n->record = *record;
		n->has_record = true;
	}
	return n->dying ? -EIO : 0;
}

static void start(void *arg, const struct jsl_queue_message *job)
{
	struct world_node *n = arg;

	if (!n->dying)
		history_started(net_world(n), index_of(n), job);
}

static void stop(void *arg, struct jsl_queue_id job)
{
	struct world_node *n = arg;

	if (!n->dying)
		history_stopped(net_world(n), index_of(n), job);
}

static void wanted(void *arg, bool yes)
{
	struct world_node *n = arg;

	world_note(net_world(arg), "%" PRIu64 " is %s", n->id,
		   yes ? "wanted" : "not wanted");
}

static void result(void *arg, const struct jsl_queue_message *end)
{
	history_result(net_world(arg), index_of(arg), end);
}

static void progress(void *arg, const struct jsl_queue_message *word)
{
	history_progress(net_world(arg), index_of(arg), word);
}

static void role(void *arg, enum jsl_election_role from, enum jsl_election_role to)
{
	struct world_node *n = arg;

	world_note(net_world(arg), "%" PRIu64 ": switching from %s to %s", n->id,
		   jsl_election_role_str(from), jsl_election_role_str(to));
	if (to == JSL_ELECTION_LEADING)
		reruns_reign(net_world(n), index_of(n));
}

static void leader(void *arg, struct jsl_election_leader l)
{
	struct world_node *n = arg;

	n->leaders++;
	world_note(net_world(arg), "%" PRIu64 ": leader is %" PRIu64 " epoch %" PRIu64,
		   n->id, l.id, l.epoch);
}

static void member(void *arg, const struct jsl_gossip_change *change)
{
	struct world_node *n = arg;

	world_note(net_world(arg), "%" PRIu64 ": member %" PRIu64 " change %d", n->id,
		   change->entry.id, (int)change->type);
	if (change->type == JSL_GOSSIP_FAILURE)
		reruns_failed(net_world(arg), index_of(arg), change->entry.addr.port - 1);
}

static void note(void *arg, const struct jsl_queue_note *it)
{
	struct world_node *n = arg;

	if (!n->dying)
		history_note(net_world(n), index_of(n), it);
}

static void alarm_of(void *arg, enum jsl_election_alarm alarm, uint64_t id)
{
	struct world_node *n = arg;

	if (alarm == JSL_ELECTION_ALARM_STORAGE && (n->disk_full || n->dying) &&
	    id == n->id)
		return;
	world_violated(net_world(arg), "%" PRIu64 ": alarm %d about %" PRIu64, n->id,
		       (int)alarm, id);
}

static void history(void *arg, enum jsl_cluster_history what, uint64_t id)
{
	struct world_node *n = arg;

	world_violated(net_world(n), "%" PRIu64 ": news %d of the history of %" PRIu64,
		       n->id, (int)what, id);
}

static void boot_of(void *arg, uint64_t boot)
{
	struct world_node *n = arg;

	if (boot <= n->boot)
		world_violated(net_world(arg), "R16: %" PRIu64 " takes an older boot",
			       n->id);
	n->boot = boot;
}

static void left(void *arg)
{
	struct world_node *n = arg;

	n->left = true;
}

const struct jsl_cluster_io world_io = {
	.persist = persist,
	.send_election = send_election,
	.send_gossip = send_gossip,
	.connect = conn_connect,
	.send_hello = conn_send_hello,
	.send_queue = conn_send_queue,
	.close = conn_close,
	.start = start,
	.stop = stop,
	.wanted = wanted,
	.result = result,
	.progress = progress,
	.role = role,
	.leader = leader,
	.member = member,
	.note = note,
	.alarm = alarm_of,
	.history = history,
	.boot = boot_of,
	.left = left,
};
