/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Connections between the cores of request_world.h. Each begins with a hello in both
 * directions. What an end has sent before it closed still arrives, unless the connection
 * breaks. Each end notices the end of a connection at its own time.
 */

#include <errno.h>
#include <stdlib.h>

#include "request_world.h"

static size_t bytes_of(const struct jsl_request_message *m)
{
	return jsl_blob_len(m->data) + m->piece.len;
}

static enum jsl_requests_lane_id lane_of(const struct jsl_request_message *m)
{
	if (m->kind == JSL_REQUEST_FLOW)
		return m->piece.len > JSL_FLOW_SHORT_MAX ? JSL_REQUESTS_BULK
							 : JSL_REQUESTS_SHORT;
	return m->kind == JSL_REQUEST_PIECE ? JSL_REQUESTS_LARGE : JSL_REQUESTS_SMALL;
}

static struct packet *push(struct pipe *p)
{
	struct packet *it = world_calloc(sizeof(*it));

	*(p->first == NULL ? &p->first : &p->last->next) = it;
	p->last = it;
	return it;
}

static struct packet *pop(struct pipe *p)
{
	struct packet *it = p->first;

	if (it == NULL)
		return NULL;
	p->first = it->next;
	p->bytes[lane_of(&it->m)] -= bytes_of(&it->m);
	return it;
}

static void packet_free(struct packet *it)
{
	jsl_blob_unref(it->m.data);
	jsl_blob_unref(it->m.source);
	free(it);
}

static int connect_to(void *arg, uint64_t to, uint64_t *ret_link)
{
	struct node *n = arg;
	struct world *w = n->w;
	struct conn *c;

	if (!w->healed && world_rand(w, 30) == 0)
		return -EMFILE;
	*ret_link = ++w->n_conns;
	c = &w->conns[*ret_link];
	*c = (struct conn){.node = {(int)(n - w->nodes), (int)to - 1},
			   .boot = n->boot,
			   .has = {true, false}};
	if (!w->healed && world_rand(w, 15) == 0) /* another node has that address now */
		c->node[1] = (int)world_rand(w, NODES);
	if (c->node[1] == c->node[0])
		c->broken = true;
	else
		push(&c->from[0])->hello = true;
	return 0;
}

static int end_of(const struct node *n, uint64_t link)
{
	const struct conn *c = &n->w->conns[link];
	int end = &n->w->nodes[c->node[0]] != n;

	if (!c->has[end])
		world_fail(n->w, "a node uses link %d, which it does not have",
			   (int)link);
	return end;
}

static void send_on(void *arg, uint64_t link, const struct jsl_request_message *m)
{
	struct node *n = arg;
	struct conn *c = &n->w->conns[link];
	struct pipe *p = &c->from[end_of(n, link)];
	enum jsl_requests_lane_id lane = lane_of(m);
	size_t max = m->kind == JSL_REQUEST_FLOW ? JSL_FLOW_DATA_MAX : PIECE;
	struct packet *it;

	n->w->hash = (n->w->hash ^ m->number ^ link << 32) * UINT64_C(0x100000001b3);
	streams_observe(n->w, link, end_of(n, link), m);
	if (c->broken)
		return;
	if (bytes_of(m) > max ||
	    (bytes_of(m) > 0 && p->bytes[lane] >= n->w->opts.window_bytes[lane]))
		world_fail(n->w, "D3: link %d buffers more than a window", (int)link);
	p->bytes[lane] += bytes_of(m);
	it = push(p);
	it->m = *m;
	jsl_blob_ref(m->data);
	jsl_blob_ref(m->source);
}

static void close_end(void *arg, uint64_t link)
{
	struct node *n = arg;

	n->w->conns[link].has[end_of(n, link)] = false;
}

static int new_stream(void *arg, struct jsl_stream **ret_s,
		      struct jsl_stream_writer **ret_w)
{
	struct node *n = arg;

	return stream_loop_new(&n->w->loop, ret_s, ret_w);
}

static void wake(void *arg)
{
	struct node *n = arg;

	n->woken = true;
}

const struct jsl_requests_io net_io = {
	.connect = connect_to,
	.send = send_on,
	.close = close_end,
	.new_stream = new_stream,
	.wake = wake,
};

static void deliver(struct world *w, uint64_t link, int end, const struct packet *it)
{
	struct conn *c = &w->conns[link];
	struct jsl_requests *core = w->nodes[c->node[end]].core;
	bool takes_streams = !w->nodes[c->node[!end]].old;

	if (it->hello && end == 1) {
		c->has[1] = true;
		push(&c->from[1])->hello = true;
		jsl_requests_accept(
			core, link,
			(struct jsl_queue_node){(uint64_t)c->node[0] + 1, c->boot},
			takes_streams);
	} else if (it->hello) {
		jsl_requests_connected(core, link, world_name(w, c->node[1]),
				       takes_streams);
	} else if (jsl_requests_receive(core, w->now_us, link, &it->m) < 0) {
		world_fail(w, "a message on link %d breaks the protocol", (int)link);
	}
}

bool net_step(struct world *w, uint64_t link, int end)
{
	struct conn *c = &w->conns[link];
	struct packet *it = pop(&c->from[!end]);

	if (it != NULL) {
		if (c->has[end] || (it->hello && end == 1))
			deliver(w, link, end, it);
		packet_free(it);
		return true;
	}
	if (!c->has[end] || (!c->broken && (c->has[!end] || c->from[end].first != NULL)))
		return false;
	c->has[end] = false;
	jsl_requests_closed(w->nodes[c->node[end]].core, link);
	return true;
}

void net_break(struct world *w, uint64_t link)
{
	struct conn *c = &w->conns[link];
	struct packet *it;

	c->broken = true;
	for (int end = 0; end < 2; end++)
		while ((it = pop(&c->from[end])) != NULL)
			packet_free(it);
}

void net_forget(struct world *w, int node)
{
	for (uint64_t link = 1; link <= w->n_conns; link++) {
		struct conn *c = &w->conns[link];

		c->has[0] &= c->node[0] != node;
		c->has[1] &= c->node[1] != node;
		if (c->node[1] == node)
			net_break(w, link);
	}
}
