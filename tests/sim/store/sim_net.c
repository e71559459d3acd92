/* SPDX-License-Identifier: BSD-2-Clause */
/* Datagrams and connections; see sim.h. Frames go through the real lib/wire. */

#include <assert.h>
#include <string.h>

#include "sim.h"
#include "wire/frame.h"

static uint64_t delay(void)
{
	return sim.net_us + sim_between(50, 1500);
}

/* NULL if there is no way to it. */
static struct sim_node *reach(const struct sim_node *from, const struct jsl_addr *to)
{
	struct sim_node *n = &sim.nodes[to->port - 1];

	return from->cut_until > sim.now || n->cut_until > sim.now ? NULL : n;
}

/* ---- datagrams ---- */

static void on_election(struct sim_node *n, const struct sim_event *ev)
{
	(void)sim_step(n,
		       (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_ELECTION,
						  .election = jsl_blob_data(ev->copy)});
}

static void send_election(void *arg, const struct jsl_addr *to,
			  const struct jsl_election_message *m)
{
	if (reach(arg, to) != NULL)
		sim_later(reach(arg, to),
			  (struct sim_event){.at = delay(),
					     .fn = on_election,
					     .copy = jsl_blob_new(m, sizeof(*m))});
}

static void on_gossip(struct sim_node *n, const struct sim_event *ev)
{
	struct jsl_gossip_message *m = jsl_blob_fill(ev->copy);

	m->news = jsl_blob_data(ev->blob);
	m->from_addr = (struct jsl_addr){.port = (uint16_t)ev->a};
	(void)sim_step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_GOSSIP,
						     .gossip = m});
}

static void send_gossip(void *arg, const struct jsl_gossip_message *m)
{
	const struct sim_node *from = arg;
	struct sim_event ev = {.at = delay(), .fn = on_gossip, .a = from->id};

	if (reach(from, &m->to) == NULL)
		return;
	ev.copy = jsl_blob_new(m, sizeof(*m));
	ev.blob = jsl_blob_new(m->news, m->n_news * sizeof(*m->news));
	sim_later(reach(from, &m->to), ev);
}

/* ---- connections. An end is twice the index of its connection, plus its side ---- */

static uint64_t *link_at(uint64_t end)
{
	return &sim.conns[end / 2].link[end % 2];
}

static struct sim_node *node_at(uint64_t end)
{
	return sim.conns[end / 2].node[end % 2];
}

/* UINT64_MAX if it is closed. */
static uint64_t find_end(const struct sim_node *n, uint64_t link)
{
	uint64_t end = 2 * sim.n_conns;

	while (end-- > 0 && (node_at(end) != n || *link_at(end) != link))
		;
	return end;
}

/* In order with all else on the way to @end. */
static void pass(uint64_t end, struct sim_event ev)
{
	uint64_t *arrives = &sim.conns[end / 2].arrives[end % 2], at = sim.now + delay();

	if (at > *arrives)
		*arrives = at;
	ev.at += *arrives - sim.now;
	ev.a = end;
	sim_later(node_at(end), ev);
}

static void on_closed(struct sim_node *n, const struct sim_event *ev)
{
	struct jsl_cluster_event closed = {.type = JSL_CLUSTER_EV_LINK_CLOSED,
					   .link = *link_at(ev->a),
					   .close = (enum jsl_cluster_close)ev->b};

	*link_at(ev->a) = 0;
	if (closed.link != 0)
		(void)sim_step(n, closed);
}

static void deliver(struct sim_node *n, uint64_t end, struct jsl_cluster_event ev)
{
	ev.link = *link_at(end);
	if (ev.link != 0 && !sim.conns[end / 2].dead)
		(void)sim_step(n, ev);
}

static void on_open(struct sim_node *n, const struct sim_event *ev)
{
	deliver(n, ev->a, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LINK_OPEN});
}

static void connect_to(void *arg, uint64_t link, const struct jsl_addr *addr)
{
	struct sim_node *to = reach(arg, addr);
	uint64_t end = 2 * sim.n_conns;

	if (to == NULL)
		return;
	assert(sim.n_conns < CONNS_MAX);
	sim.conns[sim.n_conns++] = (struct sim_conn){.node = {arg, to}, .link = {link}};
	if (to->cluster != NULL)
		*link_at(end + 1) = jsl_cluster_accept(to->cluster);
	pass(end, (struct sim_event){.fn = to->cluster != NULL ? on_open : on_closed,
				     .b = JSL_CLUSTER_CLOSE_REFUSED});
}

static void close_link(void *arg, uint64_t link, bool goodbye)
{
	uint64_t end = find_end(arg, link);

	if (end == UINT64_MAX)
		return;
	*link_at(end) = 0;
	pass(end ^ 1, (struct sim_event){.fn = on_closed,
					 .b = goodbye ? JSL_CLUSTER_CLOSE_CLEAN
						      : JSL_CLUSTER_CLOSE_LOST});
}

void sim_disconnect(struct sim_node *n, uint64_t us)
{
	for (uint64_t end = 0; end < 2 * sim.n_conns; end++) {
		if (*link_at(end) == 0 || (node_at(end) != n && node_at(end ^ 1) != n))
			continue;
		sim.conns[end / 2].dead = true;
		if (node_at(end)->cluster == NULL)
			*link_at(end) = 0;
		else
			pass(end, (struct sim_event){.at = sim_between(0, us),
						     .fn = on_closed,
						     .b = JSL_CLUSTER_CLOSE_LOST});
	}
}

static void on_hello(struct sim_node *n, const struct sim_event *ev)
{
	deliver(n, ev->a,
		(struct jsl_cluster_event){.type = JSL_CLUSTER_EV_LINK_HELLO,
					   .hello = jsl_blob_data(ev->copy)});
}

static void send_hello(void *arg, uint64_t link, const struct jsl_cluster_hello *hello)
{
	uint64_t end = find_end(arg, link);

	if (end != UINT64_MAX)
		pass(end ^ 1,
		     (struct sim_event){.fn = on_hello,
					.copy = jsl_blob_new(hello, sizeof(*hello))});
}

static void on_frame(struct sim_node *n, const struct sim_event *ev)
{
	struct jsl_wire_frame f;
	struct jsl_cluster_event step = {.type = JSL_CLUSTER_EV_LINK_JOURNAL,
					 .queue = &f.queue,
					 .journal_message = &f.journal};

	if (jsl_wire_frame_decode(jsl_blob_data(ev->copy), jsl_blob_len(ev->copy),
				  ev->blob, &f) != 0) {
		sim_fail("a frame cannot be decoded");
		return;
	}
	if (f.type == JSL_WIRE_QUEUE) {
		step.type = JSL_CLUSTER_EV_LINK_QUEUE;
		f.queue.link = *link_at(ev->a);
	} else if (f.type == JSL_WIRE_SERVICE) {
		step.type = JSL_CLUSTER_EV_LINK_SERVICE;
		step.payload = f.service;
	} else if (f.type == JSL_WIRE_RECONFIG) {
		step.type = JSL_CLUSTER_EV_LINK_RECONFIG;
		step.reconfig = &f.reconfig;
	}
	deliver(n, ev->a, step);
	jsl_wire_frame_deinit(&f);
}

static void send_frame(const struct sim_node *n, uint64_t link,
		       const struct jsl_wire_frame *f)
{
	struct sim_event ev = {.fn = on_frame};
	uint64_t end = find_end(n, link);
	struct jsl_wire_head head;

	if (end == UINT64_MAX)
		return;
	if (jsl_wire_frame_encode(f, &head) != 0 ||
	    jsl_wire_frame_payload(f, &ev.blob) != 0) {
		sim_fail("a frame cannot be encoded");
		return;
	}
	ev.at = f->type == JSL_WIRE_SERVICE ? sim.service_us : 0;
	ev.copy = jsl_blob_new(head.data, head.len);
	jsl_wire_head_deinit(&head);
	pass(end ^ 1, ev);
}

static void send_queue(void *arg, const struct jsl_queue_message *m)
{
	send_frame(arg, m->link,
		   &(struct jsl_wire_frame){.type = JSL_WIRE_QUEUE, .queue = *m});
}

static void send_journal(void *arg, uint64_t link, const struct jsl_journal_message *m)
{
	send_frame(arg, link,
		   &(struct jsl_wire_frame){.type = JSL_WIRE_JOURNAL, .journal = *m});
}

static void send_service(void *arg, uint64_t link, struct jsl_blob *data)
{
	send_frame(arg, link,
		   &(struct jsl_wire_frame){.type = JSL_WIRE_SERVICE, .service = data});
}

static void send_reconfig(void *arg, uint64_t link, const struct jsl_reconfig *m)
{
	send_frame(arg, link,
		   &(struct jsl_wire_frame){.type = JSL_WIRE_RECONFIG, .reconfig = *m});
}

void sim_net_io(struct jsl_cluster_io *io)
{
	io->send_election = send_election;
	io->send_gossip = send_gossip;
	io->connect = connect_to;
	io->close = close_link;
	io->send_hello = send_hello;
	io->send_queue = send_queue;
	io->send_journal = send_journal;
	io->send_service = send_service;
	io->send_reconfig = send_reconfig;
}
