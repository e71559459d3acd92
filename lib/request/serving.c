/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The side of the node that takes a request. The program gets each request at most once.
 * If the asker goes away before the reply, the program is told (D5).
 */

#include <errno.h>

#include <jsl/err.h>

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
	else if (jsl_requests__call_new(r, l, m->number, jsl_requests__size(m), &c) < 0)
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

int jsl_requests_reply(struct jsl_requests *r, uint64_t id, struct jsl_blob *data)
{
	struct jsl_requests_call *c = jsl_requests__call_get(r, id, true);

	if (c != NULL && c->state == JSL_REQUESTS_CALL_CANCELLED) {
		jsl_requests__call_free(r, c); /* the program needs no notice any more */
		return -ENOENT;
	}
	if (c == NULL || c->state != JSL_REQUESTS_CALL_SERVED)
		return -ENOENT;
	if (!jsl_requests__hold(r, c, jsl_blob_len(data))) {
		drop(r, c, JSL_REQUEST_NO_ROOM_FOR_REPLY);
		return -ENOBUFS;
	}
	jsl_requests__transmit(r, c, data);
	return 0;
}
