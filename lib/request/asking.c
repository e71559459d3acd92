/* SPDX-License-Identifier: BSD-2-Clause */
/* The side of the node that sends a request: each call ends exactly once (D1). */

#include <errno.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "request/requests_int.h"

static int open_link(struct jsl_requests *r, struct jsl_queue_node to,
		     struct jsl_requests_link **ret_l)
{
	uint64_t id;
	int err = r->opts.io->connect(r->opts.arg, to.id, &id);

	if (err < 0)
		return err;
	*ret_l = jsl_requests__link_new(r, id, to, false);
	if (*ret_l != NULL)
		return 0;
	r->opts.io->close(r->opts.arg, id);
	return -ENOMEM;
}

int jsl_requests_ask(struct jsl_requests *r, uint64_t now_us, struct jsl_queue_node to,
		     struct jsl_blob *data, struct jsl_stream *stream,
		     uint64_t deadline_us, struct jsl_requests_caller caller,
		     uint64_t *ret_id)
{
	struct jsl_requests_link *l = jsl_requests__link_of(r, to.id, false);
	struct jsl_requests_call *c;
	int err = 0;

	r->now_us = now_us;
	if (l == NULL)
		err = open_link(r, to, &l);
	else if (stream != NULL && jsl_requests__is_old(l))
		return -EOPNOTSUPP;
	if (err == 0)
		err = jsl_requests__call_new(r, l, 0, jsl_blob_len(data), stream != NULL,
					     &c);
	if (err < 0)
		return err;
	err = jsl_deadlines_add(&r->deadlines, &c->deadline, deadline_us);
	if (err == 0 && stream != NULL)
		err = jsl_requests__send_stream(r, c, stream);
	if (err < 0) {
		jsl_requests__call_free(r, c);
		return err;
	}
	c->caller = caller;
	*ret_id = c->id;
	jsl_requests__transmit(r, c, data);
	return 0;
}

void jsl_requests__fail(struct jsl_requests *r, struct jsl_requests_call *c, int err)
{
	jsl_requests__end_streams(c, err);
	if (jsl_requests__finish_streaming(r, c))
		return;
	c->err = err;
	jsl_requests__set_data(c, NULL);
	jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_ENDED);
}

/* D5: the server hears of the end, if any byte of the request has left. */
static void send_cancel(const struct jsl_requests *r, const struct jsl_requests_call *c)
{
	if ((c->state != JSL_REQUESTS_CALL_SENDING || c->offset > 0) && JSL_RULE(D5))
		jsl_requests__send(
			r, c->link,
			(struct jsl_request_message){.kind = JSL_REQUEST_CANCEL,
						     .number = c->number});
}

static void withdraw(struct jsl_requests *r, struct jsl_requests_call *c, int err)
{
	send_cancel(r, c);
	jsl_requests__fail(r, c, err);
}

void jsl_requests_cancel(struct jsl_requests *r, uint64_t now_us, uint64_t id)
{
	struct jsl_requests_call *c = jsl_requests__call_get(r, id, false);

	r->now_us = now_us;
	if (c == NULL)
		return;
	if (c->state != JSL_REQUESTS_CALL_ENDED)
		send_cancel(r, c);
	jsl_requests__call_free(r, c);
}

void jsl_requests__expire(struct jsl_requests *r)
{
	struct jsl_deadline *d;

	while ((d = jsl_deadlines_peek(&r->deadlines)) != NULL && d->at_us <= r->now_us)
		withdraw(r, jsl_container_of(d, struct jsl_requests_call, deadline),
			 -ETIMEDOUT);
}

/* The reply is complete, and a stream follows it. */
static void keep_open(struct jsl_requests *r, struct jsl_requests_call *c)
{
	if (!jsl_requests__count_as_stream(r, c) ||
	    jsl_requests__receive_stream(r, c) < 0) {
		withdraw(r, c, -ENOBUFS);
		return;
	}
	if (JSL_RULE(D8_TIMEOUT))
		jsl_deadlines_remove(&r->deadlines, &c->deadline);
	(void)jsl_requests__hold(r, c, 0);
	jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_ANSWERED);
}

static bool take_reply(struct jsl_requests *r, struct jsl_requests_call *c,
		       const struct jsl_request_message *m)
{
	int res;

	if (c->state == JSL_REQUESTS_CALL_AWAITED) {
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_RECEIVING);
		if (!jsl_requests__hold(r, c, jsl_requests__size(m))) {
			withdraw(r, c, -ENOBUFS);
			return true;
		}
	}
	if (c->state != JSL_REQUESTS_CALL_RECEIVING)
		return false;
	res = jsl_requests__assemble(c, m);
	if (res == 1 && m->stream)
		keep_open(r, c);
	else if (res == 1)
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_ENDED);
	else if (res == -ENOMEM)
		withdraw(r, c, -ENOBUFS);
	return res != JSL_E_MALFORMED;
}

static int error_of(enum jsl_request_refusal why)
{
	switch (why) {
	case JSL_REQUEST_NOT_TAKEN: return -EOPNOTSUPP;
	case JSL_REQUEST_ABORTED: return -ECONNABORTED;
	default: return -ENOBUFS;
	}
}

/* A refusal of a later version may follow the program's work, so `sent` stays. */
static void take_refusal(struct jsl_requests *r, struct jsl_requests_call *c,
			 enum jsl_request_refusal why)
{
	if (why == JSL_REQUEST_NOT_TAKEN || why == JSL_REQUEST_NO_ROOM ||
	    !JSL_RULE(D1_REFUSED))
		c->sent = false;
	jsl_requests__fail(r, c, error_of(why));
}

bool jsl_requests__from_server(struct jsl_requests *r, struct jsl_requests_link *l,
			       const struct jsl_request_message *m)
{
	struct jsl_requests_call *c = jsl_requests__call_on(r, l, m->number);

	if (m->kind == JSL_REQUEST_CANCEL)
		return false;
	if (m->kind != JSL_REQUEST_REFUSE)
		return jsl_requests__confirm(r, l, m) &&
		       (c == NULL || take_reply(r, c, m));
	if (c != NULL)
		take_refusal(r, c, m->refusal);
	return true;
}
