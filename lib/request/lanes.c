/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Payloads on a link (D3). Small ones travel whole in one lane, large ones in pieces in
 * another. Each lane sends only while less than its window is unconfirmed. So the buffers
 * of a connection hold little of the large payloads, and a small one soon passes them.
 * Streams have two further lanes, which streaming.c fills.
 */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "base/util.h"
#include "request/requests_int.h"

/* Bytes that a message counts beside its payload, so that empty ones fill a window. */
#define OVERHEAD 32

static uint32_t cost_of(const struct jsl_request_message *m)
{
	return (uint32_t)(OVERHEAD + jsl_blob_len(m->data) + m->piece.len);
}

/* The lane that @m travels in, or that a CREDIT names. */
static enum jsl_requests_lane_id lane_of(const struct jsl_request_message *m)
{
	if (m->kind == JSL_REQUEST_FLOW)
		return jsl_requests__lane_of_frame(m->piece.len);
	if (m->kind != JSL_REQUEST_CREDIT)
		return m->kind == JSL_REQUEST_PIECE ? JSL_REQUESTS_LARGE
						    : JSL_REQUESTS_SMALL;
	if (m->stream)
		return m->large ? JSL_REQUESTS_BULK : JSL_REQUESTS_SHORT;
	return m->large ? JSL_REQUESTS_LARGE : JSL_REQUESTS_SMALL;
}

/* The receiver confirms a lane when it has got so many bytes. */
static uint32_t credit_bytes(const struct jsl_requests *r, enum jsl_requests_lane_id id)
{
	return r->opts.window_bytes[id] / 4;
}

/* ---- sending ---- */

bool jsl_requests__lane_is_ready(const struct jsl_requests *r,
				 const struct jsl_requests_link *l,
				 enum jsl_requests_lane_id id)
{
	return !jsl_list_empty(&l->lanes[id].queue) &&
	       (l->lanes[id].unconfirmed < r->opts.window_bytes[id] ||
		!JSL_RULE(D3_WINDOW));
}

void jsl_requests__send_in_lane(struct jsl_requests *r, struct jsl_requests_link *l,
				const struct jsl_request_message *m)
{
	jsl_requests__send(r, l, *m);
	l->lanes[lane_of(m)].unconfirmed += cost_of(m);
}

static struct jsl_request_message next_message(const struct jsl_requests *r,
					       const struct jsl_requests_call *c)
{
	size_t size = jsl_blob_len(c->data);

	if (!jsl_requests__is_large(r, size))
		return (struct jsl_request_message){
			.kind = JSL_REQUEST_WHOLE,
			.number = c->number,
			.data = c->data,
			.stream = c->duplex != NULL,
		};
	return (struct jsl_request_message){
		.kind = JSL_REQUEST_PIECE,
		.number = c->number,
		.size = (uint32_t)size,
		.offset = c->offset,
		.piece = {(const uint8_t *)jsl_blob_data(c->data) + c->offset,
			  jsl_min(size - c->offset, r->opts.piece_bytes)},
		.source = c->data,
		.stream = c->duplex != NULL,
	};
}

/* Only the first few payloads take turns, because the receiver holds each begun one. */
static void end_turn(struct jsl_requests_lane *lane, struct jsl_requests_call *c)
{
	struct jsl_list *before = &lane->queue;

	jsl_list_remove(&c->in_queue);
	for (int i = 1; i < JSL_REQUESTS_TURNS && before->next != &lane->queue; i++)
		before = before->next;
	jsl_list_push_front(before, &c->in_queue);
}

static void finish_sending(struct jsl_requests *r, struct jsl_requests_call *c)
{
	if (c->serving && c->duplex == NULL) {
		jsl_requests__call_free(r, c);
		return;
	}
	c->sent = JSL_RULE(D1_SENT);
	jsl_requests__set_data(c, NULL);
	(void)jsl_requests__hold(r, c, 0);
	jsl_requests__set_state(r, c,
				c->serving ? JSL_REQUESTS_CALL_STREAMING
					   : JSL_REQUESTS_CALL_AWAITED);
	if (c->duplex != NULL)
		jsl_requests__wake(c->duplex);
}

static void pump_lane(struct jsl_requests *r, struct jsl_requests_link *l,
		      enum jsl_requests_lane_id id)
{
	struct jsl_requests_lane *lane = &l->lanes[id];

	while (jsl_requests__lane_is_ready(r, l, id)) {
		struct jsl_requests_call *c = jsl_container_of(
			lane->queue.next, struct jsl_requests_call, in_queue);
		struct jsl_request_message m = next_message(r, c);

		jsl_requests__send_in_lane(r, l, &m);
		c->offset += (uint32_t)m.piece.len;
		if (c->offset == m.size)
			finish_sending(r, c);
		else if (JSL_RULE(D3_TURNS))
			end_turn(lane, c);
	}
}

void jsl_requests__pump(struct jsl_requests *r, struct jsl_requests_link *l)
{
	if (!l->open)
		return;
	if (JSL_RULE(D3_LANES) || jsl_list_empty(&l->lanes[JSL_REQUESTS_LARGE].queue))
		pump_lane(r, l, JSL_REQUESTS_SMALL);
	pump_lane(r, l, JSL_REQUESTS_LARGE);
}

void jsl_requests__transmit(struct jsl_requests *r, struct jsl_requests_call *c,
			    struct jsl_blob *data)
{
	struct jsl_requests_link *l = c->link;
	bool large = jsl_requests__is_large(r, jsl_blob_len(data));

	jsl_requests__set_data(c, data);
	jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_SENDING);
	jsl_list_push_back(
		&l->lanes[large ? JSL_REQUESTS_LARGE : JSL_REQUESTS_SMALL].queue,
		&c->in_queue);
	jsl_requests__pump(r, l);
}

bool jsl_requests__take_credit(struct jsl_requests *r, struct jsl_requests_link *l,
			       const struct jsl_request_message *m)
{
	struct jsl_requests_lane *lane = &l->lanes[lane_of(m)];

	if (m->size > lane->unconfirmed)
		return false;
	lane->unconfirmed -= m->size;
	jsl_requests__pump(r, l);
	return true;
}

bool jsl_requests_awaits_credit(const struct jsl_requests *r)
{
	jsl_map_foreach (it, &r->links) {
		const struct jsl_requests_link *l =
			jsl_container_of(it, struct jsl_requests_link, by_id);
		/* An open stream may keep its lanes busy for ever. */
		int n_lanes =
			l->load.streamed > 0 ? JSL_REQUESTS_SHORT : JSL_REQUESTS_LANES;

		for (int i = 0; i < n_lanes && l->serving; i++)
			if (l->lanes[i].unconfirmed >= credit_bytes(r, i))
				return true;
	}
	return false;
}

/* ---- receiving ---- */

static bool is_valid(const struct jsl_requests *r, const struct jsl_request_message *m)
{
	if (m->kind == JSL_REQUEST_WHOLE)
		return !jsl_requests__is_large(r, jsl_blob_len(m->data));
	if (m->kind == JSL_REQUEST_FLOW)
		return m->piece.len <= JSL_FLOW_DATA_MAX;
	return jsl_requests__is_large(r, m->size) && m->size <= JSL_NODE_PAYLOAD_MAX &&
	       m->piece.len > 0 && m->piece.len <= r->opts.piece_bytes &&
	       (uint64_t)m->offset + m->piece.len <= m->size;
}

bool jsl_requests__confirm(struct jsl_requests *r, struct jsl_requests_link *l,
			   const struct jsl_request_message *m)
{
	enum jsl_requests_lane_id id = lane_of(m);
	struct jsl_requests_lane *lane = &l->lanes[id];

	if (!is_valid(r, m))
		return false;
	lane->received += cost_of(m);
	if (lane->received < credit_bytes(r, id))
		return true;
	jsl_requests__send(
		r, l,
		(struct jsl_request_message){.kind = JSL_REQUEST_CREDIT,
					     .large = id == JSL_REQUESTS_LARGE ||
						      id == JSL_REQUESTS_BULK,
					     .stream = m->kind == JSL_REQUEST_FLOW,
					     .size = lane->received});
	lane->received = 0;
	return true;
}

size_t jsl_requests__size(const struct jsl_request_message *m)
{
	return m->kind == JSL_REQUEST_PIECE ? m->size : jsl_blob_len(m->data);
}

int jsl_requests__assemble(struct jsl_requests_call *c,
			   const struct jsl_request_message *m)
{
	if (m->offset != c->offset || jsl_requests__size(m) != c->held)
		return JSL_E_MALFORMED;
	if (m->kind == JSL_REQUEST_WHOLE) {
		jsl_requests__set_data(c, m->data);
		return 1;
	}
	if (c->data == NULL)
		c->data = jsl_blob_new(NULL, m->size);
	if (c->data == NULL)
		return -ENOMEM;
	memcpy((uint8_t *)jsl_blob_fill(c->data) + c->offset, m->piece.data,
	       m->piece.len);
	c->offset += (uint32_t)m->piece.len;
	return c->offset == m->size;
}
