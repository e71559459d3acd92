/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tables of links and calls, the bounds on them (D4), and the queue of notices.
 * Invariant: the load of a link is the sum over its calls, and the load of a side is the
 * sum over its links.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

#include "base/rule.h"
#include "request/requests_int.h"

/* ---- links ---- */

static struct jsl_key peer_key(uint64_t peer, bool serving)
{
	return (struct jsl_key){.hi = serving, .lo = peer};
}

/* D2: only the asker closes an idle link, so that no request is under way then. */
static void watch_idleness(struct jsl_requests *r, struct jsl_requests_link *l)
{
	jsl_list_remove(&l->in_idle);
	if (l->serving || (l->load.calls > 0 && JSL_RULE(D2_IDLE)))
		return;
	l->idle_us = r->now_us;
	jsl_list_push_back(&r->idle, &l->in_idle);
}

struct jsl_requests_link *jsl_requests__link_new(struct jsl_requests *r, uint64_t id,
						 struct jsl_queue_node peer, bool serving)
{
	struct jsl_requests_link *l = malloc(sizeof(*l));

	if (l == NULL)
		return NULL;
	*l = (struct jsl_requests_link){.id = id, .peer = peer, .serving = serving};
	if (jsl_map_put(&r->links, jsl_key_u64(id), &l->by_id) < 0)
		goto fail;
	if (jsl_map_put(&r->peers, peer_key(peer.id, serving), &l->by_peer) < 0) {
		jsl_map_remove(&r->links, &l->by_id);
		goto fail;
	}
	jsl_list_init(&l->calls);
	for (int i = 0; i < JSL_REQUESTS_LANES; i++)
		jsl_list_init(&l->lanes[i].queue);
	jsl_list_init(&l->in_idle);
	watch_idleness(r, l);
	return l;
fail:
	free(l);
	return NULL;
}

void jsl_requests__link_free(struct jsl_requests *r, struct jsl_requests_link *l)
{
	assert(jsl_list_empty(&l->calls));
	jsl_map_remove(&r->links, &l->by_id);
	jsl_map_remove(&r->peers, &l->by_peer);
	jsl_list_remove(&l->in_idle);
	free(l);
}

struct jsl_requests_link *jsl_requests__link_of(const struct jsl_requests *r,
						uint64_t peer, bool serving)
{
	struct jsl_map_node *it = jsl_map_get(&r->peers, peer_key(peer, serving));

	return it != NULL ? jsl_container_of(it, struct jsl_requests_link, by_peer)
			  : NULL;
}

/* ---- bounds ---- */

/* One payload always fits, so that a low bound forbids no size. */
static bool fits(uint64_t held, size_t len, uint64_t max)
{
	return held == 0 || len == 0 || held + len <= max;
}

static bool has_room_for_bytes(const struct jsl_requests *r,
			       const struct jsl_requests_link *l, size_t len)
{
	bool large = jsl_requests__is_large(r, len);
	uint64_t max = r->opts.max_bytes;

	return (fits(l->load.bytes[large], len, max / 2) || !JSL_RULE(D4_EACH)) &&
	       (fits(r->loads[l->serving].bytes[large], len, max) || !JSL_RULE(D4_ALL));
}

static uint32_t count_calls(const struct jsl_requests_load *load, bool streamed)
{
	if (streamed)
		return load->streamed;
	return JSL_RULE(D4_APART) ? load->calls - load->streamed : load->calls;
}

static bool has_room_for_call(const struct jsl_requests *r,
			      const struct jsl_requests_link *l, bool streamed)
{
	uint32_t each = streamed ? r->opts.max_streams_each : r->opts.max_calls_each;
	uint32_t all = streamed ? r->opts.max_streams : r->opts.max_calls;

	return (count_calls(&l->load, streamed) < each || !JSL_RULE(D4_EACH)) &&
	       (count_calls(&r->loads[l->serving], streamed) < all || !JSL_RULE(D4_ALL));
}

bool jsl_requests__count_as_stream(struct jsl_requests *r, struct jsl_requests_call *c)
{
	if (!c->streamed && has_room_for_call(r, c->link, true)) {
		c->streamed = true;
		c->link->load.streamed++;
		r->loads[c->serving].streamed++;
	}
	return c->streamed;
}

bool jsl_requests__hold(struct jsl_requests *r, struct jsl_requests_call *c, size_t len)
{
	struct jsl_requests_load *each = &c->link->load, *all = &r->loads[c->serving];
	bool large = jsl_requests__is_large(r, c->held);

	each->bytes[large] -= c->held;
	all->bytes[large] -= c->held;
	c->held = 0;
	if (!has_room_for_bytes(r, c->link, len))
		return false;
	large = jsl_requests__is_large(r, len);
	c->held = (uint32_t)len;
	each->bytes[large] += len;
	all->bytes[large] += len;
	return true;
}

/* ---- calls ---- */

static struct jsl_key number_key(const struct jsl_requests_link *l, uint64_t number)
{
	return (struct jsl_key){.hi = l->id, .lo = number};
}

static int enter_tables(struct jsl_requests *r, const struct jsl_requests_link *l,
			struct jsl_requests_call *c)
{
	int err = jsl_map_put(&r->calls, jsl_key_u64(c->id), &c->by_id);

	if (err < 0 || !c->serving)
		return err;
	err = jsl_map_put(&r->numbers, number_key(l, c->number), &c->by_number);
	if (err < 0)
		jsl_map_remove(&r->calls, &c->by_id);
	return err;
}

int jsl_requests__call_new(struct jsl_requests *r, struct jsl_requests_link *l,
			   uint64_t number, size_t len, bool streamed,
			   struct jsl_requests_call **ret_c)
{
	struct jsl_requests_call *c;

	if (!has_room_for_call(r, l, streamed) || !has_room_for_bytes(r, l, len))
		return -ENOBUFS;
	c = malloc(sizeof(*c));
	if (c == NULL)
		return -ENOMEM;
	*c = (struct jsl_requests_call){
		.link = l, .serving = l->serving, .id = ++r->last_id};
	c->number = l->serving ? number : c->id;
	if (enter_tables(r, l, c) < 0) {
		free(c);
		return -ENOMEM;
	}
	jsl_list_init(&c->in_queue);
	jsl_list_push_back(&l->calls, &c->in_link);
	l->load.calls++;
	r->loads[l->serving].calls++;
	if (streamed)
		(void)jsl_requests__count_as_stream(r, c);
	(void)jsl_requests__hold(r, c, len);
	watch_idleness(r, l);
	*ret_c = c;
	return 0;
}

static void leave_link(struct jsl_requests *r, struct jsl_requests_call *c)
{
	struct jsl_requests_link *l = c->link;

	if (l == NULL)
		return;
	jsl_requests__end_streams(c, -ECONNABORTED);
	(void)jsl_requests__hold(r, c, 0);
	if (c->serving)
		jsl_map_remove(&r->numbers, &c->by_number);
	jsl_deadlines_remove(&r->deadlines, &c->deadline);
	jsl_list_remove(&c->in_link);
	c->link = NULL;
	l->load.calls--;
	r->loads[l->serving].calls--;
	l->load.streamed -= c->streamed;
	r->loads[l->serving].streamed -= c->streamed;
	watch_idleness(r, l);
}

static bool is_notice(const struct jsl_requests_call *c)
{
	return c->state >= JSL_REQUESTS_CALL_ENDED;
}

static bool is_replying(const struct jsl_requests_call *c)
{
	return c->serving && c->state == JSL_REQUESTS_CALL_SENDING;
}

static bool has_replied(const struct jsl_requests_call *c)
{
	return c->serving && c->state == JSL_REQUESTS_CALL_STREAMING;
}

static void leave_queue(struct jsl_requests *r, struct jsl_requests_call *c)
{
	jsl_list_remove(&c->in_queue);
	r->n_notices -= is_notice(c);
	r->n_replying -= is_replying(c);
	r->n_replied -= has_replied(c);
}

void jsl_requests__set_state(struct jsl_requests *r, struct jsl_requests_call *c,
			     enum jsl_requests_state state)
{
	leave_queue(r, c);
	c->state = state;
	r->n_notices += is_notice(c);
	r->n_replying += is_replying(c);
	r->n_replied += has_replied(c);
	if (is_notice(c))
		jsl_list_push_back(&r->notices, &c->in_queue);
	if (state == JSL_REQUESTS_CALL_ENDED || state == JSL_REQUESTS_CALL_CANCELLED)
		leave_link(r, c);
}

void jsl_requests__set_data(struct jsl_requests_call *c, struct jsl_blob *data)
{
	jsl_blob_unref(c->data);
	c->data = jsl_blob_len(data) > 0 ? jsl_blob_ref(data) : NULL;
	c->offset = 0;
}

void jsl_requests__call_free(struct jsl_requests *r, struct jsl_requests_call *c)
{
	leave_queue(r, c);
	leave_link(r, c);
	jsl_map_remove(&r->calls, &c->by_id);
	jsl_stream_unref(c->incoming);
	jsl_blob_unref(c->data);
	free(c);
}

bool jsl_requests__finish_streaming(struct jsl_requests *r, struct jsl_requests_call *c)
{
	if (c->state == JSL_REQUESTS_CALL_STREAMING)
		jsl_requests__call_free(r, c);
	else if (c->state ==
		 JSL_REQUESTS_CALL_ANSWERED) /* the program still gets the reply */
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_ENDED);
	else
		return false;
	return true;
}

struct jsl_requests_call *jsl_requests__call_get(const struct jsl_requests *r,
						 uint64_t id, bool serving)
{
	struct jsl_map_node *it = jsl_map_get(&r->calls, jsl_key_u64(id));
	struct jsl_requests_call *c;

	if (it == NULL)
		return NULL;
	c = jsl_container_of(it, struct jsl_requests_call, by_id);
	return c->serving == serving ? c : NULL;
}

struct jsl_requests_call *jsl_requests__call_on(const struct jsl_requests *r,
						const struct jsl_requests_link *l,
						uint64_t number)
{
	struct jsl_requests_call *c;
	struct jsl_map_node *it;

	if (!l->serving) {
		c = jsl_requests__call_get(r, number, false);
		return c != NULL && c->link == l ? c : NULL;
	}
	it = jsl_map_get(&r->numbers, number_key(l, number));
	return it != NULL ? jsl_container_of(it, struct jsl_requests_call, by_number)
			  : NULL;
}

/* ---- notices ---- */

bool jsl_requests_pop(struct jsl_requests *r, struct jsl_requests_notice *ret_notice)
{
	struct jsl_list *first = jsl_list_first(&r->notices);
	struct jsl_requests_call *c;

	if (first == NULL)
		return false;
	c = jsl_container_of(first, struct jsl_requests_call, in_queue);
	*ret_notice = (struct jsl_requests_notice){.id = c->id,
						   .caller = c->caller,
						   .err = c->err,
						   .sent = c->sent,
						   .data = c->data,
						   .stream = c->incoming};
	c->data = NULL;
	c->incoming = NULL;
	if (c->state == JSL_REQUESTS_CALL_ARRIVED) {
		ret_notice->type = JSL_REQUESTS_ARRIVED;
		ret_notice->from = c->link->peer;
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_SERVED);
		return true;
	}
	ret_notice->type = c->serving ? JSL_REQUESTS_CANCELLED : JSL_REQUESTS_ENDED;
	if (c->state == JSL_REQUESTS_CALL_ANSWERED)
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_STREAMING);
	else
		jsl_requests__call_free(r, c);
	return true;
}
