/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The sampler; see sampler.h. A step is published when its answers have come. An answer
 * that takes a whole step is given up, and leaves a gap.
 */

#include "config.h"

#include <event2/event.h>
#include <stdlib.h>

#include "app/functions/model/message.h"
#include "app/functions/records.h"
#include "app/gateway/admin/sampler.h"
#include "app/gateway/cluster/fanout.h"
#include "app/gateway/core/store_link.h"
#include "app/gateway/history/history.h"
#include "app/gateway/invoke/access.h"
#include "base/cleanup.h"
#include "base/clock.h"

#define WORKERS_TIMEOUT_MS 2000

struct jsl_sampler {
	struct jsl_gateway *gateway;
	struct jsl_history *history;
	struct event *timer;
	uint64_t jobs; /* that had ended before the open step */
	/* The open questions about the pending step, or NULL. */
	struct jsl_store_rpc *rpc;
	struct jsl_fanout *fanout;
};

static void publish_if_answered(struct jsl_sampler *s)
{
	if (s->rpc == NULL && s->fanout == NULL)
		jsl_history_publish(s->history);
}

/* ---- the leader ---- */

static void take_queue(void *arg, const Store__RpcReply *reply)
{
	struct jsl_sampler *s = arg;
	const Store__About *about = reply->about;

	s->rpc = NULL;
	if (reply->code == STORE__CODE__OK)
		jsl_history_set_queue(s->history, about->running, about->waiting,
				      about->slots);
	publish_if_answered(s);
}

/* A leader of 0.2 knows this RPC, too. */
static void ask_leader(struct jsl_sampler *s)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(ABOUT);
	if (jsl_store_client_has_leader(s->gateway->store_client))
		s->rpc = jsl_store_link_send(s->gateway, &q, 0, take_queue, s);
}

/* ---- the workers ---- */

static void take_instances(void *arg, uint64_t worker, struct jsl_blob *reply)
{
	struct jsl_sampler *s = arg;
	jsl_autorelease Functions__Counts *counts =
		jsl_store_unpack(&functions__counts__descriptor, jsl_store_bytes(reply));

	(void)worker;
	if (counts == NULL) {
		jsl_history_reset_instances(s->history, false);
		return;
	}
	for (size_t i = 0; i < counts->n_of; i++) {
		const Functions__Count *c = counts->of[i];
		struct jsl_key id = jsl_counts_id(&s->gateway->counts, c->owner, c->name);

		jsl_history_add_instances(s->history, id, c->instances);
	}
}

static void end_fanout(void *arg, size_t missing)
{
	struct jsl_sampler *s = arg;

	s->fanout = NULL;
	if (missing > 0)
		jsl_history_reset_instances(s->history, false);
	publish_if_answered(s);
}

static void ask_workers(struct jsl_sampler *s)
{
	/* An empty query means all functions, and has no bytes after its kind. */
	static const uint8_t query[] = {JSL_MESSAGE_COUNTS};
	jsl_autounref struct jsl_blob *request = jsl_blob_new(query, sizeof(query));
	const struct jsl_fanout_opts opts = {
		.base = s->gateway->base,
		.cluster = &s->gateway->cluster,
		.request = request,
		.timeout_ms = WORKERS_TIMEOUT_MS,
		.each = take_instances,
		.done = end_fanout,
		.arg = s,
	};

	if (request == NULL || jsl_fanout_start(&opts, &s->fanout) < 0)
		jsl_history_reset_instances(s->history, false);
}

/* ---- steps ---- */

static void give_up(struct jsl_sampler *s)
{
	if (s->rpc != NULL)
		jsl_store_client_forget(s->gateway->store_client, jsl_steal(&s->rpc));
	if (s->fanout != NULL) {
		jsl_fanout_cancel(jsl_steal(&s->fanout));
		jsl_history_reset_instances(s->history, false);
	}
}

static uint64_t count_new_jobs(struct jsl_sampler *s)
{
	uint64_t before = s->jobs;

	s->jobs = 0;
	for (size_t i = 0; i < JSL_JOB_STATS_STATUSES; i++)
		s->jobs += s->gateway->ended.jobs[i];
	return s->jobs - before;
}

static void end_step(struct jsl_sampler *s, uint64_t now_us)
{
	uint64_t calls = jsl_counts_end_step(&s->gateway->counts);

	give_up(s);
	jsl_history_set_ended(s->history, calls, count_new_jobs(s));
	jsl_history_advance(s->history, now_us);
	jsl_history_reset_instances(s->history, true);
	ask_leader(s);
	if (jsl_history_watched(s->history) > 0 &&
	    jsl_access_has_handler(s->gateway, NULL))
		ask_workers(s);
	publish_if_answered(s);
}

static int arm(struct jsl_sampler *s, uint64_t now_us)
{
	uint64_t deadline = jsl_history_deadline(s->history);
	uint64_t us = deadline > now_us ? deadline - now_us : 0;
	struct timeval tv = jsl_timeval(us);

	return event_add(s->timer, &tv);
}

/* The loop has a coarser clock, so the timer can be early. */
static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_sampler *s = arg;
	uint64_t now_us = jsl_now_us();

	(void)fd;
	(void)what;
	if (now_us >= jsl_history_deadline(s->history))
		end_step(s, now_us);
	(void)arm(s, now_us);
}

struct jsl_sampler *jsl_sampler_new(struct jsl_gateway *g)
{
	struct jsl_sampler *s = calloc(1, sizeof(*s));

	if (s == NULL)
		return NULL;
	s->gateway = g;
	s->history = g->history;
	s->timer = evtimer_new(g->base, on_timer, s);
	if (s->timer == NULL || arm(s, jsl_now_us()) < 0) {
		jsl_sampler_free(s);
		return NULL;
	}
	return s;
}

void jsl_sampler_free(struct jsl_sampler *s)
{
	if (s == NULL)
		return;
	give_up(s);
	if (s->timer != NULL)
		event_free(s->timer);
	free(s);
}
