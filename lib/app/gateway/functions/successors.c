/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Polls the workers until old instances have been replaced; see successors.h. The change
 * is already committed, so a failure here only ends the wait. A worker of 0.3 lists no
 * instances, and needs no wait because it stops its old instances at once.
 */

#include "config.h"

#include <event2/event.h>
#include <inttypes.h>
#include <stdio.h>

#include "app/gateway/functions/release.h"
#include "app/gateway/functions/successors.h"
#include "app/gateway/functions/worker_query.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/render/json.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

#define WAIT_US	    UINT64_C(5000000)
#define POLL_US	    UINT64_C(50000)
#define WARNING_MAX 1024 /* bytes, of which a failure's message may take 500 */

struct wait {
	json_t *body;
	uint64_t owner, revision;
	uint64_t until_us;
	struct jsl_worker_query *query; /* NULL between two polls */
	struct event *timer; /* for the next poll, or for until_us during a poll */
};

static void free_wait(struct jsl_exchange *x, void *context)
{
	struct wait *w = context;

	(void)x;
	jsl_worker_query_free(w->query);
	if (w->timer != NULL)
		event_free(w->timer);
	json_decref(w->body);
}

static const struct jsl_context_type wait_context = {
	.size = sizeof(struct wait),
	.cleanup = free_wait,
};

/* ---- the response ---- */

static void respond(struct jsl_exchange *x, struct wait *w)
{
	jsl_exchange_respond(x, 200, jsl_steal(&w->body));
}

/* @failure is NULL if the successors are only late. */
static void respond_with_warning(struct jsl_exchange *x, struct wait *w,
				 const Functions__FailedStart *failure)
{
	char text[WARNING_MAX];

	if (failure != NULL)
		snprintf(
			text, sizeof(text),
			"%s@%" PRIu64
			" does not start with the new environment variables "
			"(%.500s), so its old instances still serve with the old values; "
			"see jsl-client logs %s, and correct the variables",
			x->name, failure->version, failure->message, x->name);
	else
		snprintf(text, sizeof(text),
			 "old instances still serve with the old environment variables, "
			 "because their successors are not ready yet; follow them with "
			 "jsl-client instances %s",
			 x->name);
	jsl_release_warn(&w->body, jsl_json_text(text));
	respond(x, w);
}

/* ---- the replies of the workers ---- */

static bool takes_calls(const Functions__Instance *i)
{
	return i->state == FUNCTIONS__INSTANCE__STATE__IDLE ||
	       i->state == FUNCTIONS__INSTANCE__STATE__BUSY ||
	       i->state == FUNCTIONS__INSTANCE__STATE__UNHEALTHY;
}

/* The flag `outdated` is not enough, because a worker may not know the change yet. */
static bool has_old_instance(const struct wait *w)
{
	for (size_t i = 0; i < w->query->n; i++) {
		const Functions__Instances *list = w->query->replies[i].message;

		for (size_t k = 0; k < list->n_of; k++)
			if (list->of[k]->revision < w->revision &&
			    takes_calls(list->of[k]))
				return true;
	}
	return false;
}

static const Functions__FailedStart *failed_successor(const struct wait *w)
{
	for (size_t i = 0; i < w->query->n; i++) {
		const Functions__Instances *list = w->query->replies[i].message;

		for (size_t k = 0; k < list->n_failed_starts; k++)
			if (list->failed_starts[k]->revision >= w->revision)
				return list->failed_starts[k];
	}
	return NULL;
}

/* ---- polling ---- */

/* Sets the timer to fire after @us, or at the end of the wait if that is earlier. */
static void arm(struct jsl_exchange *x, struct wait *w, uint64_t us)
{
	struct timeval tv;

	us = jsl_min(us, w->until_us - jsl_min(w->until_us, jsl_now_us()));
	tv = jsl_timeval(us);
	if (event_add(w->timer, &tv) < 0)
		respond(x, w);
}

static void on_replies(void *arg)
{
	struct jsl_exchange *x = arg;
	struct wait *w = jsl_exchange_context(x, &wait_context);
	const Functions__FailedStart *failure = failed_successor(w);

	if (!has_old_instance(w)) {
		respond(x, w);
	} else if (failure != NULL) {
		respond_with_warning(x, w, failure);
	} else {
		jsl_worker_query_free(jsl_steal(&w->query));
		arm(x, w, POLL_US);
	}
}

static void poll_workers(struct jsl_exchange *x, struct wait *w)
{
	Functions__InstancesQuery q = FUNCTIONS__INSTANCES_QUERY__INIT;
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_INSTANCES,
		.query = &q.base,
		.reply_type = &functions__instances__descriptor,
		.done = on_replies,
		.arg = x,
	};

	q.name = x->name;
	q.owner = w->owner;
	w->query = jsl_worker_query_new(x->gateway, x->req, &opts);
	if (w->query != NULL)
		arm(x, w, WAIT_US);
	else
		respond(x, w);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_exchange *x = arg;
	struct wait *w = jsl_exchange_context(x, &wait_context);

	(void)fd;
	(void)what;
	if (w->query != NULL || jsl_now_us() >= w->until_us ||
	    jsl_http_is_draining(x->req))
		respond_with_warning(x, w, NULL);
	else
		poll_workers(x, w);
}

void jsl_successors_respond(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Store__Endpoint *e = reply->functions[0]->endpoint;
	json_t *body = jsl_release_json(x, reply);
	struct wait *w = NULL;

	if (e != NULL && jsl_access_has_handler(x->gateway, x->name))
		w = jsl_exchange_attach(x, &wait_context);
	if (w == NULL) {
		jsl_exchange_respond(x, 200, body);
		return;
	}
	*w = (struct wait){.body = body,
			   .owner = e->owner,
			   .revision = e->revision,
			   .until_us = jsl_now_us() + WAIT_US,
			   .timer = evtimer_new(x->gateway->base, on_timer, x)};
	if (w->timer != NULL)
		poll_workers(x, w);
	else
		respond(x, w);
}
