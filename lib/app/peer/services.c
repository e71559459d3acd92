/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The gateway of a connection to a service; see services.h. In a first round each gateway
 * has little time to reply, and refuses while it starts or stops. A second round settles
 * for any gateway that works at all.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <event2/event.h>

#include <jsl/err.h>
#include <jsl/request.h>
#include <jsl/stream.h>

#include "app/functions/pack.h"
#include "app/peer/services.h"
#include "app/store/model/codec.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"
#include "base/util.h"

#define FIRST_ROUND_MS 1000 /* for the reply of one gateway */
#define LAST_RESORT_MS 5000
#define WHY_MAX	       400 /* bytes */

/* A connection that waits for a gateway. */
struct opening {
	struct jsl_list link;
	struct peer_services *services;
	struct jsl_stream *output;
	jsl_runner_service_fn done;
	void *tag;
	struct event *next;    /* asks the next gateway from the loop */
	size_t first, n_asked; /* positions in the list of gateways */
	uint64_t gateway, request;
	char why[WHY_MAX]; /* the last failure */
	size_t ticket_len;
	uint8_t ticket[JSL_SPEC_TICKET_MAX];
};

/* ---- gateways ---- */

/* Workers announce the same feature. */
static bool is_gateway(const struct jsl_node_info *info)
{
	return (info->features & (JSL_FEATURE_SERVICES | JSL_FEATURE_HANDLERS)) ==
	       JSL_FEATURE_SERVICES;
}

/* Without memory the list stays as it is. */
static void list_gateways(struct peer_services *s)
{
	const struct jsl_node *node = s->owner->node;
	size_t n = jsl_node_infos(node, NULL, 0);
	jsl_autofree struct jsl_node_info *infos = calloc(n + 1, sizeof(*infos));
	jsl_autofree uint64_t *ids = calloc(n + 1, sizeof(*ids));

	if (infos == NULL || ids == NULL)
		return;
	n = jsl_node_infos(node, infos, n);
	s->n_gateways = 0;
	for (size_t i = 0; i < n; i++)
		if (is_gateway(&infos[i]))
			ids[s->n_gateways++] = infos[i].id;
	free(s->gateways);
	s->gateways = jsl_steal(&ids);
	s->view = jsl_node_view(node);
}

/* ---- one connection ---- */

static void free_opening(struct opening *o)
{
	if (o->request != 0)
		jsl_node_cancel_request(o->services->owner->node, o->request);
	jsl_list_remove(&o->link);
	jsl_stream_unref(o->output);
	event_free(o->next);
	free(o);
}

/* @input is NULL after a failure. */
static void finish(struct opening *o, struct jsl_stream *input)
{
	o->done(o->tag, input, o->why);
	free_opening(o);
}

static void fail_attempt(struct opening *o, int err, const struct jsl_blob *refusal)
{
	if (err == 0 && refusal != NULL)
		snprintf(o->why, sizeof(o->why),
			 "gateway %" PRIu64 " has refused it: %.*s", o->gateway,
			 (int)jsl_blob_len(refusal),
			 (const char *)jsl_blob_data(refusal));
	else
		snprintf(o->why, sizeof(o->why),
			 "no gateway can be reached (gateway %" PRIu64 ": %s)",
			 o->gateway, jsl_strerror(err < 0 ? err : -EPROTO));
	event_active(o->next, EV_TIMEOUT, 0);
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct opening *o = arg;

	o->request = 0;
	if (reply->err == 0 && reply->stream != NULL)
		finish(o, reply->stream);
	else
		fail_attempt(o, reply->err, reply->data);
}

static int ask(struct opening *o, bool last_resort)
{
	Functions__ServiceRequest request = FUNCTIONS__SERVICE_REQUEST__INIT;
	jsl_autounref struct jsl_blob *data = NULL;

	request.ticket = (ProtobufCBinaryData){o->ticket_len, o->ticket};
	request.last_resort = last_resort;
	data = jsl_message_pack(JSL_MESSAGE_SERVICE, &request.base);
	if (data == NULL)
		return -ENOMEM;
	return jsl_node_request_stream(
		o->services->owner->node, o->gateway, data, o->output,
		last_resort ? LAST_RESORT_MS : FIRST_ROUND_MS, on_reply, o, &o->request);
}

static void ask_next(evutil_socket_t fd, short what, void *arg)
{
	struct opening *o = arg;
	struct peer_services *s = o->services;
	int err;

	(void)fd;
	(void)what;
	if (s->view != jsl_node_view(s->owner->node))
		list_gateways(s);
	if (o->n_asked >= 2 * s->n_gateways) {
		finish(o, NULL);
		return;
	}
	o->gateway = s->gateways[(o->first + o->n_asked) % s->n_gateways];
	err = ask(o, o->n_asked >= s->n_gateways);
	o->n_asked++;
	if (err < 0)
		fail_attempt(o, err, NULL);
}

/* ---- for the runner ---- */

static int open_service(void *arg, struct jsl_bytes ticket, struct jsl_stream *output,
			jsl_runner_service_fn done, void *tag, void **ret_handle)
{
	struct peer_services *s = arg;
	jsl_autofree struct opening *o = NULL;

	if (s->owner == NULL)
		return -ESHUTDOWN;
	o = malloc(sizeof(*o));
	if (o == NULL)
		return -ENOMEM;
	*o = (struct opening){
		.services = s,
		.done = done,
		.tag = tag,
		.next = evtimer_new(s->owner->daemon->base, ask_next, o),
		.first = s->turn++,
		.why = "no gateway of version 0.4 or later is running; start one",
		.ticket_len = ticket.len,
	};
	if (o->next == NULL)
		return -ENOMEM;
	memcpy(o->ticket, ticket.data, ticket.len);
	o->output = jsl_stream_ref(output);
	jsl_list_push_back(&s->openings, &o->link);
	event_active(o->next, EV_TIMEOUT, 0);
	*ret_handle = jsl_steal(&o);
	return 0;
}

static void cancel_service(void *arg, void *handle)
{
	(void)arg;
	free_opening(handle);
}

void peer_services_init(struct peer_services *s, struct daemon_node *owner,
			struct jsl_runner_opts *runner)
{
	*s = (struct peer_services){.owner = owner};
	jsl_list_init(&s->openings);
	runner->open_service = open_service;
	runner->cancel_service = cancel_service;
	runner->service_arg = s;
}

void peer_services_deinit(struct peer_services *s)
{
	if (s->owner == NULL)
		return;
	jsl_list_foreach_safe (it, &s->openings) {
		struct opening *o = jsl_container_of(it, struct opening, link);

		snprintf(o->why, sizeof(o->why), "the worker is stopping");
		finish(o, NULL);
	}
	free(s->gateways);
	*s = (struct peer_services){0};
}
