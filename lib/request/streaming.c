/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The frames of streams on a link (D3, D8). A stream that has bytes and credit waits in
 * the lane for its next frame, and sends one frame in each turn. Other frames are tiny
 * and leave at once. A frame is made only when it is sent, so the frames of a stream stay
 * in order although they use different lanes.
 */

#include "base/rule.h"
#include "request/requests_int.h"

/* ---- sending ---- */

static void send_frame(void *duplex, const struct jsl_flow_frame *frame)
{
	struct jsl_requests_duplex *d = duplex;
	const struct jsl_request_message m = {
		.kind = JSL_REQUEST_FLOW,
		.number = d->call->number,
		.flow = frame->kind,
		.size = frame->credit,
		.piece = frame->data,
		.source = frame->blob,
	};

	if (frame->kind == JSL_FLOW_END)
		d->end_unconfirmed = JSL_RULE(D8_CONFIRM);
	if (frame->kind == JSL_FLOW_DATA)
		jsl_requests__send_in_lane(d->core, d->call->link, &m);
	else
		jsl_requests__send(d->core, d->call->link, m);
}

static void advance_sender(struct jsl_requests_duplex *d)
{
	size_t len = jsl_flow_sender_pending(&d->sender);
	struct jsl_list *queue =
		&d->call->link->lanes[jsl_requests__lane_of_frame(len)].queue;

	if (len == 0) {
		jsl_list_remove(&d->in_lane);
		(void)jsl_flow_sender_next(&d->sender, send_frame, d);
	} else if (jsl_list_empty(&d->in_lane)) {
		jsl_list_push_back(JSL_RULE(D3_ROUND) ? queue : queue->next, &d->in_lane);
	}
	if (d->sender.done)
		jsl_flow_sender_deinit(&d->sender);
}

static void advance_receiver(struct jsl_requests_duplex *d)
{
	while (jsl_flow_receiver_next(&d->receiver, send_frame, d))
		;
	if (d->receiver.done)
		jsl_flow_receiver_deinit(&d->receiver, 0);
}

/* Does all that needs no room in a lane. This may free @d and its call. */
static void advance(struct jsl_requests *r, struct jsl_requests_duplex *d)
{
	advance_receiver(d);
	/* The peer learns of a stream from the payload that it follows. */
	if (d->call->state != JSL_REQUESTS_CALL_SENDING || !JSL_RULE(D8_ORDER))
		advance_sender(d);
	if (d->receiver.done && d->sender.done && !d->end_unconfirmed)
		(void)jsl_requests__finish_streaming(r, d->call);
}

static void take_turn(struct jsl_requests *r, struct jsl_requests_link *l,
		      enum jsl_requests_lane_id id)
{
	struct jsl_requests_duplex *d = jsl_container_of(
		l->lanes[id].queue.next, struct jsl_requests_duplex, in_lane);

	jsl_list_remove(&d->in_lane);
	/* A frame that has grown while it waited moves to the other lane. */
	if (jsl_requests__lane_of_frame(jsl_flow_sender_pending(&d->sender)) == id)
		(void)jsl_flow_sender_next(&d->sender, send_frame, d);
	advance(r, d);
}

void jsl_requests__pump_streams(struct jsl_requests *r, struct jsl_requests_link *l)
{
	for (;;) {
		if (jsl_requests__lane_is_ready(r, l, JSL_REQUESTS_SHORT))
			take_turn(r, l, JSL_REQUESTS_SHORT);
		else if (jsl_requests__lane_is_ready(r, l, JSL_REQUESTS_BULK))
			take_turn(r, l, JSL_REQUESTS_BULK);
		else
			return;
	}
}

void jsl_requests_run_streams(struct jsl_requests *r, uint64_t now_us)
{
	struct jsl_list *it;

	r->now_us = now_us;
	while ((it = jsl_list_pop_front(&r->woken)) != NULL) {
		struct jsl_requests_duplex *d =
			jsl_container_of(it, struct jsl_requests_duplex, in_woken);
		struct jsl_requests_link *l = d->call->link;

		advance(r, d);
		jsl_requests__pump_streams(r, l);
	}
}

/* ---- receiving ---- */

static void deliver(struct jsl_requests_duplex *d, const struct jsl_request_message *m)
{
	const struct jsl_flow_frame frame = {
		.kind = m->flow, .credit = m->size, .data = m->piece, .blob = m->source};
	bool had_ended = d->receiver.ended;

	jsl_flow_sender_deliver(&d->sender, &frame);
	jsl_flow_receiver_deliver(&d->receiver, &frame);
	if (frame.kind == JSL_FLOW_STOP)
		d->end_unconfirmed = false;
	if (d->receiver.ended && !had_ended)
		send_frame(d, &(struct jsl_flow_frame){.kind = JSL_FLOW_STOP});
}

bool jsl_requests__take_frame(struct jsl_requests *r, struct jsl_requests_link *l,
			      const struct jsl_request_message *m)
{
	struct jsl_requests_call *c = jsl_requests__call_on(r, l, m->number);
	struct jsl_requests_duplex *d = c != NULL ? c->duplex : NULL;

	if (m->flow == JSL_FLOW_DATA && (d != NULL || JSL_RULE(D3_ARRIVAL)) &&
	    !jsl_requests__confirm(r, l, m))
		return false;
	if (d == NULL)
		return true; /* the frame was under way when its stream ended */
	deliver(d, m);
	advance(r, d);
	jsl_requests__pump_streams(r, l);
	return true;
}
