/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The sessions of a service (jsl/service.h). A session is a link to this node's own queue
 * leader, and has the number of that link. It is open only while the lease of its epoch
 * lasts. Messages of the service travel on the queue's links between the nodes.
 */

#include <errno.h>

#include "base/list.h"
#include "cluster/cluster_int.h"
#include "queue/queue_int.h"

void jsl_cluster__service_report(struct jsl_cluster *c, struct jsl_service_event ev)
{
	if ((ev.type >= JSL_SERVICE_OPEN && ev.type <= JSL_SERVICE_SLOT) ||
	    ev.type == JSL_SERVICE_VOTERS) {
		ev.session = c->session.link;
		ev.epoch = c->session.epoch;
	}
	c->io->service(c->arg, &ev);
}

static void report(struct jsl_cluster *c, enum jsl_service_event_type type)
{
	jsl_cluster__service_report(c, (struct jsl_service_event){.type = type});
}

static void report_data(struct jsl_cluster *c, enum jsl_service_event_type type,
			struct jsl_queue_node from, struct jsl_blob *data)
{
	jsl_cluster__service_report(
		c, (struct jsl_service_event){.type = type, .node = from, .data = data});
}

void jsl_cluster__service_link(struct jsl_cluster *c, const struct jsl_cluster_link *l,
			       bool up)
{
	struct jsl_service_event ev = {
		.type = up ? JSL_SERVICE_NODE_UP : JSL_SERVICE_NODE_DOWN,
		.node = l->peer,
		.worker = l->worker,
	};

	if (c->session.link != 0 && l->service)
		jsl_cluster__service_report(c, ev);
}

void jsl_cluster__service_lost(struct jsl_cluster *c)
{
	if (c->service)
		report(c, JSL_SERVICE_LEADER_LOST);
}

/* ---- sessions ---- */

static void close_session(struct jsl_cluster *c)
{
	struct jsl_queue_event down = {.type = JSL_QUEUE_EV_LINK_DOWN,
				       .link = c->session.link};

	jsl_queue_leader__claim(c->queue_leader, 0, NULL, 0);
	(void)jsl_cluster__step_leader(c, &down);
	report(c, JSL_SERVICE_CLOSE);
	c->session = (struct jsl_cluster_session){0};
	report(c, JSL_SERVICE_LEADER_LOST);
}

static void open_session(struct jsl_cluster *c)
{
	struct jsl_queue_event up = {.type = JSL_QUEUE_EV_LINK_UP,
				     .link = c->next_link++,
				     .node = {JSL_SERVICE_ID, 1},
				     .submitter = true};
	struct jsl_cluster_link self = {
		.peer = c->self, .worker = c->worker != NULL, .service = true};

	c->session =
		(struct jsl_cluster_session){.link = up.link, .epoch = c->leader.epoch};
	report(c, JSL_SERVICE_OPEN);
	jsl_cluster__approval_advance(c);
	jsl_cluster__service_link(c, &self, true);
	jsl_map_foreach (it, &c->links)
		jsl_cluster__service_link(
			c, jsl_container_of(it, struct jsl_cluster_link, node), true);
	if (jsl_cluster__step_leader(c, &up) < 0)
		close_session(c);
}

static bool leads_in(const struct jsl_cluster *c, uint64_t epoch)
{
	return c->leading && c->leader.epoch == epoch &&
	       c->now_us < jsl_election_lease_end(c->election);
}

void jsl_cluster__service_advance(struct jsl_cluster *c)
{
	struct jsl_cluster_session *s = &c->session;

	if (s->link != 0 && !leads_in(c, s->epoch))
		close_session(c);
	if (s->link == 0 && c->service && c->journal != NULL &&
	    leads_in(c, jsl_journal_current_epoch(c->journal)))
		open_session(c);
	jsl_cluster__local_deliver(c);
	if (s->link == 0)
		return;
	jsl_cluster__approval_advance(c);
	if (!s->recovered && jsl_queue_leader__has_recovered(c->queue_leader)) {
		s->recovered = true;
		report(c, JSL_SERVICE_RECOVERED);
	}
	if (!s->offered && jsl_queue_leader__held_kinds(c->queue_leader) != 0) {
		s->offered = true;
		report(c, JSL_SERVICE_SLOT);
	}
}

/* ---- calls and messages ---- */

static void receive(struct jsl_cluster *c, uint64_t link, struct jsl_blob *data)
{
	const struct jsl_cluster_link *l = jsl_cluster__find_link(c, link);

	if (c->service && link == c->uplink.id && c->uplink.up)
		report_data(c, JSL_SERVICE_FROM_LEADER, (struct jsl_queue_node){0}, data);
	else if (c->session.link != 0 && l != NULL && l->service)
		report_data(c, JSL_SERVICE_FROM_NODE, l->peer, data);
}

static int ask(struct jsl_cluster *c, struct jsl_blob *data)
{
	if (c->session.link != 0)
		report_data(c, JSL_SERVICE_FROM_NODE, c->self, data);
	else if (c->uplink.up && c->uplink.service && c->uplink.journal)
		c->io->send_service(c->arg, c->uplink.id, data);
	else
		return -ENOTCONN;
	return 0;
}

static int tell(struct jsl_cluster *c, uint64_t to, struct jsl_blob *data)
{
	const struct jsl_cluster_link *l = jsl_cluster__find_link_of(c, to, false);

	if (to == c->self.id)
		report_data(c, JSL_SERVICE_FROM_LEADER, (struct jsl_queue_node){0}, data);
	else if (l != NULL && l->service)
		c->io->send_service(c->arg, l->id, data);
	else
		return -ENOTCONN;
	return 0;
}

static int claim(struct jsl_cluster *c, uint32_t share, struct jsl_cluster_claim *kinds)
{
	struct jsl_cluster_claim plain = {.needs = &(uint64_t){0}, .n_kinds = 1};
	struct jsl_queue_event timer = {.type = JSL_QUEUE_EV_TIMER};

	if (kinds == NULL)
		kinds = &plain;
	jsl_queue_leader__claim(c->queue_leader, share, kinds->needs, kinds->n_kinds);
	(void)jsl_cluster__step_leader(c, &timer); /* a held slot may go to others now */
	kinds->held = jsl_queue_leader__held_kinds(c->queue_leader);
	c->session.offered = kinds->held != 0;
	return c->session.offered;
}

static int enqueue(struct jsl_cluster *c, struct jsl_queue_message m)
{
	struct jsl_queue_event ev = {.type = JSL_QUEUE_EV_MESSAGE, .message = &m};
	int r;

	m.link = c->session.link;
	r = jsl_cluster__step_leader(c, &ev);
	if (r < 0)
		close_session(c);
	return r;
}

int jsl_cluster__service_step(struct jsl_cluster *c, const struct jsl_cluster_event *ev)
{
	if (ev->type == JSL_CLUSTER_EV_LINK_SERVICE) {
		receive(c, ev->link, ev->payload);
		return 0;
	}
	if (ev->type == JSL_CLUSTER_EV_SERVICE_ASK)
		return ask(c, ev->payload);
	if (ev->link != c->session.link || !leads_in(c, c->session.epoch))
		return -ESTALE;
	if (ev->type == JSL_CLUSTER_EV_SERVICE_TELL)
		return tell(c, ev->id, ev->payload);
	if (ev->type == JSL_CLUSTER_EV_SERVICE_CLAIM)
		return claim(c, ev->share, ev->claim);
	if (ev->type == JSL_CLUSTER_EV_SERVICE_QUEUE)
		return enqueue(c, *ev->queue);
	jsl_cluster__approve(c, ev->id);
	return 0;
}
