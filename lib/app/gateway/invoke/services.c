/* SPDX-License-Identifier: BSD-2-Clause */
/* The connections of functions to their services; see services.h. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "app/functions/pack.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/services.h"
#include "app/http/service.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "spec/destination.h"

static const char malformed[] = "it cannot read the request",
		  no_memory[] = "it is out of memory";

/* Returns the message (given), or NULL. */
static Functions__ServiceRequest *read_request(const struct jsl_node_request *request)
{
	ProtobufCBinaryData bytes = jsl_store_bytes(request->data);

	if (jsl_message_kind(request->data) != JSL_MESSAGE_SERVICE ||
	    request->stream == NULL)
		return NULL;
	return jsl_store_unpack(&functions__service_request__descriptor,
				(ProtobufCBinaryData){bytes.len - 1, bytes.data + 1});
}

/* Both names go into headers, so they must be valid. */
static bool read_ticket(ProtobufCBinaryData bytes, struct jsl_access_ticket *to)
{
	jsl_autorelease Store__ServiceTicket *t =
		jsl_store_unpack(&store__service_ticket__descriptor, bytes);

	if (t == NULL || !jsl_fields_is_name(t->caller) ||
	    !jsl_fields_function(t->target, &to->qualifier))
		return false;
	snprintf(to->caller, sizeof(to->caller), "%s", t->caller);
	snprintf(to->target, sizeof(to->target), "%s", t->target);
	snprintf(to->host, sizeof(to->host), "%s" JSL_STORE_SERVICE_SUFFIX, t->target);
	to->caller_owner = t->caller_owner;
	to->target_owner = t->target_owner;
	return true;
}

/* Returns why another gateway would be a better choice, or NULL. */
static const char *find_weakness(const struct jsl_gateway *g)
{
	if (g->draining)
		return "it is stopping";
	if (!jsl_catalog_is_complete(jsl_store_client_catalog(g->store_client),
				     jsl_now_us()))
		return "it has no leader";
	return NULL;
}

/* Takes @ticket. */
static const char *serve(struct jsl_gateway *g, struct jsl_access_ticket *ticket,
			 struct jsl_http_service service, struct jsl_stream **ret_output)
{
	const Store__ApiKey *key =
		jsl_store_client_owner(g->store_client, ticket->caller_owner);
	int err;

	service.host = ticket->host;
	service.key = key != NULL ? key->hash.data : NULL;
	service.context = ticket;
	service.release = free;
	err = jsl_http_serve(g->http, &service, ret_output);
	if (err == -EDQUOT)
		return "too many connections between functions are open; close some, or "
		       "ask an operator to raise streams in gateway-limits";
	return err < 0 ? no_memory : NULL;
}

const char *jsl_services_accept(struct jsl_gateway *g,
				const struct jsl_node_request *request,
				struct jsl_addr from, struct jsl_stream **ret_output)
{
	const struct jsl_http_service service = {.from = from, .input = request->stream};
	jsl_autorelease Functions__ServiceRequest *m = read_request(request);
	jsl_autofree struct jsl_access_ticket *ticket = calloc(1, sizeof(*ticket));
	const char *weakness = find_weakness(g);

	if (ticket == NULL)
		return no_memory;
	if (m == NULL || !read_ticket(m->ticket, ticket))
		return malformed;
	if (weakness != NULL && !m->last_resort)
		return weakness;
	if (!jsl_access_knows_functions(g, jsl_now_us()))
		return "it cannot look up functions without a leader";
	return serve(g, jsl_steal(&ticket), service, ret_output);
}

bool jsl_services_is_mistake(const struct jsl_gateway *g, const char *destination)
{
	struct jsl_destination d;

	if (jsl_destination_parse(&d, destination) != NULL)
		return false;
	if (strcmp(d.host, "localhost") == 0)
		return d.port == jsl_http_addr(g->http).port;
	return strcmp(d.host + strcspn(d.host, "."), JSL_STORE_SERVICE_SUFFIX) == 0;
}
