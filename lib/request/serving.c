/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The side of the node that takes a request. The program gets each request at most once.
 * If the asker goes away before the reply, the program is told (D5).
 */

#include <errno.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "request/requests_int.h"

static void refuse(struct jsl_requests *r, const struct jsl_requests_link *l,
		   uint64_t number, enum jsl_request_refusal why)
{
	jsl_requests__send(r, l,
			   (struct jsl_request_message){.kind = JSL_REQUEST_REFUSE,
							.number = number,
							.refusal = why});
}

static void drop(struct jsl_requests *r, struct jsl_requests_call *c,
		 enum jsl_request_refusal why)
{
	refuse(r, c->link, c->number, why);
	jsl_requests__call_free(r, c);
}

/* Returns the call for the first message of a request; NULL if it is refused. */
static struct jsl_requests_call *admit(struct jsl_requests *r,
				       struct jsl_requests_link *l,
				       const struct jsl_request_message *m)
{
	struct jsl_requests_call *c = NULL;

	if (!r->opts.serves)
		refuse(r, l, m->number, JSL_REQUEST_NOT_TAKEN);
	else if (jsl_requests__call_new(r, l, m->number, jsl_requests__size(m), m->stream,
					&c) < 0)
		refuse(r, l, m->number, JSL_REQUEST_NO_ROOM);
	else
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_RECEIVING);
	return c;
}

static bool take_request(struct jsl_requests *r, struct jsl_requests_link *l,
			 const struct jsl_request_message *m)
{
	struct jsl_requests_call *c = jsl_requests__call_on(r, l, m->number);
	int res;

	if (c == NULL && m->offset == 0)
		c = admit(r, l, m);
	if (c == NULL)
		return true; /* more pieces of a refused request may be under way */
	if (c->state != JSL_REQUESTS_CALL_RECEIVING)
		return false;
	res = jsl_requests__assemble(c, m);
	if (res == 1 && c->streamed && jsl_requests__receive_stream(r, c) < 0)
		res = -ENOMEM;
	if (res == 1)
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_ARRIVED);
	else if (res == -ENOMEM)
		drop(r, c, JSL_REQUEST_NO_ROOM);
	return res != JSL_E_MALFORMED;
}

void jsl_requests__abandon(struct jsl_requests *r, struct jsl_requests_call *c)
{
	if (c->state == JSL_REQUESTS_CALL_SERVED)
		jsl_requests__set_state(r, c, JSL_REQUESTS_CALL_CANCELLED);
	else
		jsl_requests__call_free(r, c);
}

bool jsl_requests__from_asker(struct jsl_requests *r, struct jsl_requests_link *l,
			      const struct jsl_request_message *m)
{
	struct jsl_requests_call *c;

	if (m->kind == JSL_REQUEST_REFUSE)
		return false;
	if (m->kind != JSL_REQUEST_CANCEL)
		return jsl_requests__confirm(r, l, m) && take_request(r, l, m);
	c = jsl_requests__call_on(r, l, m->number);
	if (c != NULL)
		jsl_requests__abandon(r, c);
	return true;
}

/* D8: only a reply with a stream keeps the stream of the request. False: no room. */
static bool set_reply_stream(struct jsl_requests *r, struct jsl_requests_call *c,
			     struct jsl_stream *stream)
{
	if (stream != NULL)
		return jsl_requests__count_as_stream(r, c) &&
		       jsl_requests__send_stream(r, c, stream) == 0;
	jsl_requests__end_streams(c, -ECONNABORTED);
	return true;
}

int jsl_requests_reply(struct jsl_requests *r, uint64_t id, struct jsl_blob *data,
		       struct jsl_stream *stream)
{
	struct jsl_requests_call *c = jsl_requests__call_get(r, id, true);

	if (c != NULL && c->state == JSL_REQUESTS_CALL_CANCELLED) {
		jsl_requests__call_free(r, c); /* the program needs no notice any more */
		return -ENOENT;
	}
	if (c == NULL || c->state != JSL_REQUESTS_CALL_SERVED)
		return -ENOENT;
	if (stream != NULL && jsl_requests__is_old(c->link))
		return -EOPNOTSUPP;
	if (!jsl_requests__hold(r, c, jsl_blob_len(data)) ||
	    !set_reply_stream(r, c, stream)) {
		drop(r, c, JSL_REQUEST_NO_ROOM_FOR_REPLY);
		return -ENOBUFS;
	}
	jsl_requests__transmit(r, c, data);
	return 0;
}

void jsl_requests_abort(struct jsl_requests *r, uint64_t id)
{
	struct jsl_requests_call *c = jsl_requests__call_get(r, id, true);

	if (c == NULL)
		return;
	if (c->state != JSL_REQUESTS_CALL_CANCELLED && JSL_RULE(D8_ABORT))
		refuse(r, c->link, c->number, JSL_REQUEST_ABORTED);
	jsl_requests__call_free(r, c);
}
