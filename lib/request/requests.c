/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The links of the requests, and the events that end them (D2, D6). A node has at most
 * one link to each other node for asking, and one for serving.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "base/util.h"
#include "request/requests_int.h"

int jsl_requests_new(struct jsl_requests **ret_r, const struct jsl_requests_opts *opts)
{
	struct jsl_requests *r = calloc(1, sizeof(*r));

	if (r == NULL)
		return -ENOMEM;
	r->opts = *opts;
	jsl_map_init(&r->calls, opts->seed);
	jsl_map_init(&r->numbers, opts->seed);
	jsl_map_init(&r->links, opts->seed);
	jsl_map_init(&r->peers, opts->seed);
	jsl_list_init(&r->idle);
	jsl_list_init(&r->notices);
	jsl_list_init(&r->woken);
	r->budget_bytes = opts->budget_bytes;
	*ret_r = r;
	return 0;
}

/* Ends the calls and streams of @l with @err, and frees it. */
static void end_link(struct jsl_requests *r, struct jsl_requests_link *l, int err)
{
	jsl_list_foreach_safe (it, &l->calls) {
		struct jsl_requests_call *c =
			jsl_container_of(it, struct jsl_requests_call, in_link);

		jsl_requests__end_streams(c, err);
		if (l->serving)
			jsl_requests__abandon(r, c);
		else
			jsl_requests__fail(r, c, err);
	}
	jsl_requests__link_free(r, l);
}

static void close_link(struct jsl_requests *r, struct jsl_requests_link *l, int err)
{
	r->opts.io->close(r->opts.arg, l->id);
	end_link(r, l, err);
}

void jsl_requests_free(struct jsl_requests *r)
{
	struct jsl_requests_notice notice;
	struct jsl_map_node *it;

	if (r == NULL)
		return;
	while ((it = jsl_map_next(&r->links, NULL)) != NULL)
		end_link(r, jsl_container_of(it, struct jsl_requests_link, by_id),
			 -ESHUTDOWN);
	while (jsl_requests_pop(r, &notice)) {
		jsl_blob_unref(notice.data);
		jsl_stream_unref(notice.stream);
	}
	jsl_map_deinit(&r->calls);
	jsl_map_deinit(&r->numbers);
	jsl_map_deinit(&r->links);
	jsl_map_deinit(&r->peers);
	jsl_deadlines_deinit(&r->deadlines);
	free(r);
}

/* ---- events ---- */

static struct jsl_requests_link *find_link(const struct jsl_requests *r, uint64_t id)
{
	struct jsl_map_node *it = jsl_map_get(&r->links, jsl_key_u64(id));

	return it != NULL ? jsl_container_of(it, struct jsl_requests_link, by_id) : NULL;
}

/* D9: these calls were made before the version of the peer was known. */
static void fail_streamed_calls(struct jsl_requests *r, struct jsl_requests_link *l)
{
	jsl_list_foreach_safe (it, &l->calls) {
		struct jsl_requests_call *c =
			jsl_container_of(it, struct jsl_requests_call, in_link);

		if (c->streamed)
			jsl_requests__fail(r, c, -EOPNOTSUPP);
	}
}

void jsl_requests_connected(struct jsl_requests *r, uint64_t link,
			    struct jsl_queue_node peer, bool takes_streams)
{
	struct jsl_requests_link *l = find_link(r, link);

	if (l == NULL || l->open)
		return;
	/* Another node may have got the address of the member. */
	if (peer.id != l->peer.id && JSL_RULE(D2_PEER)) {
		close_link(r, l, -ECONNREFUSED);
		return;
	}
	l->peer.boot = peer.boot;
	l->open = true;
	l->takes_streams = takes_streams;
	if (jsl_requests__is_old(l))
		fail_streamed_calls(r, l);
	jsl_requests__pump(r, l);
}

/* D2: the asker has given up its older link, unless that is of a later life. */
void jsl_requests_accept(struct jsl_requests *r, uint64_t link,
			 struct jsl_queue_node peer, bool takes_streams)
{
	struct jsl_requests_link *older = jsl_requests__link_of(r, peer.id, true);
	struct jsl_requests_link *l = NULL;

	if (older == NULL || older->peer.boot <= peer.boot) {
		if (older != NULL)
			close_link(r, older, -ECONNRESET);
		l = jsl_requests__link_new(r, link, peer, true);
	}
	if (l == NULL) {
		r->opts.io->close(r->opts.arg, link);
		return;
	}
	l->open = true;
	l->takes_streams = takes_streams;
}

static bool take_message(struct jsl_requests *r, struct jsl_requests_link *l,
			 const struct jsl_request_message *m)
{
	if (!l->open || (m->stream && jsl_requests__is_old(l)))
		return false;
	if (m->kind == JSL_REQUEST_FLOW)
		return jsl_requests__take_frame(r, l, m);
	if (m->kind == JSL_REQUEST_CREDIT) {
		if (!jsl_requests__take_credit(r, l, m))
			return false;
		jsl_requests__pump_streams(r, l);
		return true;
	}
	return l->serving ? jsl_requests__from_asker(r, l, m)
			  : jsl_requests__from_server(r, l, m);
}

int jsl_requests_receive(struct jsl_requests *r, uint64_t now_us, uint64_t link,
			 const struct jsl_request_message *m)
{
	struct jsl_requests_link *l = find_link(r, link);

	r->now_us = now_us;
	if (l == NULL || take_message(r, l, m))
		return 0;
	close_link(r, l, -EPROTO);
	return JSL_E_MALFORMED;
}

void jsl_requests_closed(struct jsl_requests *r, uint64_t link)
{
	struct jsl_requests_link *l = find_link(r, link);

	if (l != NULL)
		end_link(r, l, l->open ? -ECONNRESET : -ECONNREFUSED);
}

void jsl_requests_failed(struct jsl_requests *r, struct jsl_queue_node node)
{
	for (int serving = 0; serving < 2 && JSL_RULE(D6); serving++) {
		struct jsl_requests_link *l = jsl_requests__link_of(r, node.id, serving);

		if (l != NULL && (l->peer.boot <= node.boot || !JSL_RULE(D6_BOOT)))
			close_link(r, l, -EHOSTDOWN);
	}
}

static struct jsl_requests_link *oldest_idle(const struct jsl_requests *r)
{
	struct jsl_list *it = jsl_list_first(&r->idle);

	return it != NULL ? jsl_container_of(it, struct jsl_requests_link, in_idle)
			  : NULL;
}

void jsl_requests_timer(struct jsl_requests *r, uint64_t now_us)
{
	struct jsl_requests_link *l;

	r->now_us = now_us;
	jsl_requests__expire(r);
	while ((l = oldest_idle(r)) != NULL && l->idle_us + r->opts.idle_us <= now_us)
		close_link(r, l, -ECONNRESET);
}

/* ---- queries ---- */

uint64_t jsl_requests_deadline(const struct jsl_requests *r)
{
	const struct jsl_deadline *first = jsl_deadlines_peek(&r->deadlines);
	const struct jsl_requests_link *idle = oldest_idle(r);

	return jsl_min(first != NULL ? first->at_us : UINT64_MAX,
		       idle != NULL ? idle->idle_us + r->opts.idle_us : UINT64_MAX);
}

struct jsl_requests_stats jsl_requests_stats(const struct jsl_requests *r)
{
	const struct jsl_requests_load *asked = &r->loads[0], *served = &r->loads[1];

	return (struct jsl_requests_stats){
		.asked = (uint32_t)r->deadlines.n,
		.served = served->calls - r->n_replied,
		.streams = asked->streamed + served->streamed,
		.replying = r->n_replying,
		.links = (uint32_t)r->links.count,
		.notices = r->n_notices,
		.bytes = asked->bytes[0] + asked->bytes[1] + served->bytes[0] +
			 served->bytes[1],
		.budget_bytes = r->budget_bytes,
	};
}

static bool is_same_load(const struct jsl_requests_load *a,
			 const struct jsl_requests_load *b)
{
	return a->calls == b->calls && a->streamed == b->streamed &&
	       memcmp(a->bytes, b->bytes, sizeof(a->bytes)) == 0;
}

static void check_call(const struct jsl_requests_call *c)
{
	bool answered = c->state == JSL_REQUESTS_CALL_ANSWERED ||
			c->state == JSL_REQUESTS_CALL_STREAMING;

	assert(answered ? c->held == 0 && c->duplex != NULL
			: jsl_blob_len(c->data) <= c->held);
	assert((c->deadline.place != 0) == (!c->serving && !answered));
	assert(c->duplex == NULL || c->streamed);
}

/* The deadlines and the budget account for exactly what the calls hold. */
static void check_totals(const struct jsl_requests *r)
{
	size_t deadlines = 0, grown = 0;

	jsl_map_foreach (it, &r->calls) {
		const struct jsl_requests_call *c =
			jsl_container_of(it, struct jsl_requests_call, by_id);

		deadlines += c->deadline.place != 0;
		if (c->duplex != NULL && c->duplex->receiver.writer != NULL)
			grown += c->duplex->receiver.window - JSL_STREAM_WINDOW_MIN;
	}
	assert(deadlines == r->deadlines.n);
	assert(grown + r->budget_bytes == r->opts.budget_bytes);
}

/* Adds the calls of @l to @all. */
static void check_link(const struct jsl_requests *r, const struct jsl_requests_link *l,
		       struct jsl_requests_load *all)
{
	struct jsl_requests_load sum = {0};

	jsl_list_foreach (it, &l->calls) {
		const struct jsl_requests_call *c =
			jsl_container_of(it, struct jsl_requests_call, in_link);

		assert(c->link == l && jsl_requests__call_on(r, l, c->number) == c);
		check_call(c);
		sum.calls++;
		sum.streamed += c->streamed;
		sum.bytes[jsl_requests__is_large(r, c->held)] += c->held;
	}
	assert(is_same_load(&sum, &l->load));
	all->calls += sum.calls;
	all->streamed += sum.streamed;
	all->bytes[0] += sum.bytes[0];
	all->bytes[1] += sum.bytes[1];
}

void jsl_requests_check(const struct jsl_requests *r)
{
	struct jsl_requests_load sums[2] = {{0}, {0}};
	size_t notices = 0;

	jsl_map_foreach (it, &r->links) {
		const struct jsl_requests_link *l =
			jsl_container_of(it, struct jsl_requests_link, by_id);

		check_link(r, l, &sums[l->serving]);
	}
	jsl_list_foreach (it, &r->notices)
		notices++;
	assert(is_same_load(&sums[0], &r->loads[0]));
	assert(is_same_load(&sums[1], &r->loads[1]) && sums[1].calls == r->numbers.count);
	assert(notices == r->n_notices && r->peers.count == r->links.count);
	check_totals(r);
}
