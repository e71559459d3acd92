/* SPDX-License-Identifier: BSD-2-Clause */
/* Admits service connections; see service.h. */

#include "config.h"

#include <errno.h>
#include <stdlib.h>

#include "app/http/http_int.h"
#include "app/http/service.h"

#define WINDOW_BYTES (64u << 10) /* of each stream, in place of a socket's buffers */

static int charge(struct jsl_http__service *s, struct jsl_ledger *ledger,
		  const uint8_t *key)
{
	const enum jsl_resource resource = JSL_RESOURCE_SERVICE_CONNECTIONS;
	struct jsl_account *a =
		key != NULL ? jsl_ledger_account(ledger, key) : &ledger->admins;

	if (a == NULL)
		return -ENOMEM;
	jsl_charge_set(&s->charge, a, resource, 1);
	return a->held[resource] > jsl_account_bound(a, resource) ? -EDQUOT : 0;
}

/* Takes @s. */
static int connect_streams(struct jsl_http *h, struct jsl_http__service *s,
			   struct jsl_addr from, struct jsl_stream *output)
{
	struct jsl_http__conn *c;

	from.port = 0; /* so that it is never a trusted proxy */
	c = jsl_http__conn_new_service(h, s, from);
	if (c == NULL)
		return -ENOMEM;
	jsl_stream_set_window(s->input, WINDOW_BYTES);
	jsl_stream_set_window(output, WINDOW_BYTES);
	jsl_stream_on_readable(s->input, jsl_http__service_poll, c);
	jsl_stream_on_writable(s->output, jsl_http__service_poll, c);
	return 0;
}

int jsl_http_serve(struct jsl_http *h, const struct jsl_http_service *service,
		   struct jsl_stream **ret_output)
{
	struct jsl_http__service *s = malloc(sizeof(*s));
	struct jsl_stream *output = NULL;
	int err;

	if (s == NULL) {
		service->release(service->context);
		return -ENOMEM;
	}
	*s = (struct jsl_http__service){
		.host = service->host,
		.input = jsl_stream_ref(service->input),
		.context = service->context,
		.release = service->release,
	};
	err = charge(s, h->ledger, service->key);
	h->stats.over_bound[JSL_RESOURCE_SERVICE_CONNECTIONS] += err == -EDQUOT;
	if (err == 0)
		err = jsl_stream_new(&output, &s->output, h->base);
	if (err == 0)
		err = connect_streams(h, s, service->from, output);
	else
		jsl_http__service_free(s);
	if (err == 0)
		*ret_output = output;
	else
		jsl_stream_unref(output);
	return err;
}

const void *jsl_http_service_context(const struct jsl_http_req *req)
{
	return req->conn->service != NULL ? req->conn->service->context : NULL;
}
