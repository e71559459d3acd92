/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches streams to a call. A call without streams has no duplex, and pays nothing for
 * them. The callback of a stream only puts its duplex on a list, so that calls and links
 * change only inside the functions of requests.h.
 */

#include <errno.h>
#include <stdlib.h>

#include "request/requests_int.h"

void jsl_requests__wake(struct jsl_requests_duplex *d)
{
	struct jsl_requests *r = d->core;

	if (jsl_list_empty(&r->woken))
		r->opts.io->wake(r->opts.arg);
	if (jsl_list_empty(&d->in_woken))
		jsl_list_push_back(&r->woken, &d->in_woken);
}

static void on_stream_changed(void *duplex)
{
	jsl_requests__wake(duplex);
}

/* Returns the duplex of @c, which may be new; NULL without memory. */
static struct jsl_requests_duplex *ensure_duplex(struct jsl_requests *r,
						 struct jsl_requests_call *c)
{
	struct jsl_requests_duplex *d = c->duplex;

	if (d != NULL)
		return d;
	d = malloc(sizeof(*d));
	if (d == NULL)
		return NULL;
	*d = (struct jsl_requests_duplex){
		.core = r, .call = c, .sender.done = true, .receiver.done = true};
	jsl_list_init(&d->in_woken);
	jsl_list_init(&d->in_lane);
	c->duplex = d;
	return d;
}

int jsl_requests__send_stream(struct jsl_requests *r, struct jsl_requests_call *c,
			      struct jsl_stream *stream)
{
	struct jsl_requests_duplex *d = ensure_duplex(r, c);

	if (d == NULL)
		return -ENOMEM;
	jsl_flow_sender_init(&d->sender, stream, on_stream_changed, d);
	return 0;
}

int jsl_requests__receive_stream(struct jsl_requests *r, struct jsl_requests_call *c)
{
	struct jsl_requests_duplex *d = ensure_duplex(r, c);
	struct jsl_stream_writer *w;

	if (d == NULL || r->opts.io->new_stream(r->opts.arg, &c->incoming, &w) < 0)
		return -ENOMEM;
	jsl_flow_receiver_init(&d->receiver, w, &r->budget_bytes, on_stream_changed, d);
	return 0;
}

void jsl_requests__end_streams(struct jsl_requests_call *c, int err)
{
	struct jsl_requests_duplex *d = c->duplex;

	if (d == NULL)
		return;
	jsl_flow_sender_deinit(&d->sender);
	jsl_flow_receiver_deinit(&d->receiver, err);
	jsl_list_remove(&d->in_woken);
	jsl_list_remove(&d->in_lane);
	free(d);
	c->duplex = NULL;
}
