/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The counts of functions in GET /functions/NAME, /instances and /metrics. The gateway
 * has counted its own calls. It asks the workers for their instances before it answers.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/core/auth.h"
#include "app/gateway/functions/function_counts.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/worker_query.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/render/json.h"
#include "base/cleanup.h"

/* @e is NULL for all functions. */
static struct jsl_worker_query *ask(struct jsl_gateway *g, const struct jsl_http_req *req,
				    const Store__Endpoint *e, void (*done)(void *arg),
				    void *arg)
{
	Functions__CountsQuery q = FUNCTIONS__COUNTS_QUERY__INIT;
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_COUNTS,
		.query = &q.base,
		.reply_type = &functions__counts__descriptor,
		.done = done,
		.arg = arg,
	};

	if (e != NULL) {
		q.name = e->name;
		JSL_STORE_SET(&q, owner, e->owner);
	}
	return jsl_worker_query_new(g, req, &opts);
}

/* ---- one function ---- */

/* A response that waits for the workers. */
struct pending {
	json_t *function;
	struct jsl_worker_query *query; /* NULL if the function has no handler */
};

static void free_pending(struct jsl_exchange *x, void *context)
{
	struct pending *p = context;

	(void)x;
	jsl_worker_query_free(p->query);
	json_decref(p->function);
}

static const struct jsl_context_type pending_context = {
	.size = sizeof(struct pending),
	.cleanup = free_pending,
};

static void show_function(void *arg)
{
	struct jsl_exchange *x = arg;
	struct pending *p = jsl_exchange_context(x, &pending_context);
	const Store__Endpoint *e = jsl_access_find(x->gateway, x->name, NULL);
	json_t *o = jsl_steal(&p->function), *totals;
	uint64_t instances = 0, sleeping = 0;

	for (size_t i = 0; p->query != NULL && i < p->query->n; i++) {
		const Functions__Counts *counts = p->query->replies[i].message;

		for (size_t k = 0; k < counts->n_of; k++) {
			instances += counts->of[k]->instances;
			sleeping += counts->of[k]->sleeping;
		}
	}
	totals = jsl_counts_json(&x->gateway->counts, e, instances);
	if (sleeping > 0)
		jsl_json_set(&totals, "sleeping", jsl_json_integer(sleeping));
	jsl_json_set(&o, "counts", totals);
	jsl_exchange_respond(x, 200, o);
}

void jsl_function_counts_respond(struct jsl_exchange *x, json_t *function)
{
	const Store__Endpoint *e = jsl_access_find(x->gateway, x->name, NULL);
	struct pending *p = jsl_exchange_attach(x, &pending_context);

	if (p == NULL) {
		json_decref(function);
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	p->function = function;
	if (e == NULL || !jsl_access_has_handler(x->gateway, x->name)) {
		show_function(x);
		return;
	}
	p->query = ask(x->gateway, x->req, e, show_function, x);
	if (p->query == NULL)
		jsl_exchange_unavailable(x, "out of memory");
}

/* ---- all functions of a client ---- */

static void add_to(json_t **sums, const char *name, uint64_t amount)
{
	uint64_t before = (uint64_t)json_integer_value(json_object_get(*sums, name));

	jsl_json_set(sums, name, jsl_json_integer(before + amount));
}

static void add_count(json_t **functions, const Functions__Count *count)
{
	json_t *sums = json_incref(json_object_get(*functions, count->name));

	if (sums == NULL)
		sums = json_object();
	add_to(&sums, "instances", count->instances);
	add_to(&sums, "starting", count->starting);
	add_to(&sums, "sleeping", count->sleeping);
	add_to(&sums, "memory_mb", count->memory_bytes >> 20);
	jsl_json_set(functions, count->name, sums);
}

static void show_instance_counts(void *arg)
{
	struct jsl_exchange *x = arg;
	const struct jsl_worker_query *query = jsl_worker_query_of(x);
	json_t *functions = json_object();

	for (size_t i = 0; i < query->n; i++) {
		const Functions__Counts *counts = query->replies[i].message;

		for (size_t k = 0; k < counts->n_of; k++) {
			const Functions__Count *count = counts->of[k];
			const Store__Endpoint *e =
				jsl_access_find(x->gateway, count->name, NULL);

			if (e != NULL && e->owner == count->owner &&
			    jsl_named_function_is_own(x, e) &&
			    count->instances + count->sleeping > 0)
				add_count(&functions, count);
		}
	}
	jsl_exchange_respond(x, 200,
			     json_pack("{s:o,s:o}", "functions", functions, "unreachable",
				       jsl_json_integer(query->missing)));
}

void jsl_api_instance_counts(struct jsl_exchange *x, struct jsl_reader *r)
{
	const Store__ApiKey *key = jsl_auth_key(x->gateway, x->req);
	Functions__CountsQuery q = FUNCTIONS__COUNTS_QUERY__INIT;
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_COUNTS,
		.query = &q.base,
		.reply_type = &functions__counts__descriptor,
		.done = show_instance_counts,
		.arg = x,
	};

	if (key != NULL)
		JSL_STORE_SET(&q, owner, key->number);
	if (!jsl_worker_query_attach(x, &opts))
		jsl_reader_refuse(r, 503, "out of memory");
}

/* ---- metrics ---- */

struct scrape {
	struct jsl_gateway *gateway;
	struct jsl_http_req *req;
	struct jsl_worker_query *query;
};

static void free_scrape(void *arg)
{
	struct scrape *s = arg;

	jsl_worker_query_free(s->query);
	free(s);
}

static void add_instances(struct jsl_gateway *g, const Functions__Counts *counts)
{
	for (size_t i = 0; i < counts->n_of; i++) {
		const Functions__Count *count = counts->of[i];
		const Store__Endpoint *e = jsl_access_find(g, count->name, NULL);
		size_t label = JSL_COUNTS_LABELS;

		if (count->instances > 0 && e != NULL && e->owner == count->owner)
			label = jsl_counts_label(&g->counts,
						 jsl_counts_open(&g->counts, e));
		g->counts.instances[label] += count->instances;
	}
}

static void show_metrics(void *arg)
{
	struct scrape *s = arg;
	struct jsl_gateway *g = s->gateway;

	for (size_t i = 0; i < s->query->n; i++)
		add_instances(g, s->query->replies[i].message);
	jsl_monitoring_on_metrics(&g->monitoring, s->req);
	memset(g->counts.instances, 0, sizeof(g->counts.instances));
	free_scrape(s);
}

void jsl_api_metrics(void *arg, struct jsl_http_req *req)
{
	struct jsl_gateway *g = arg;
	struct scrape *s;

	if (!jsl_access_has_handler(g, NULL)) {
		jsl_monitoring_on_metrics(&g->monitoring, req);
		return;
	}
	s = malloc(sizeof(*s));
	if (s != NULL)
		*s = (struct scrape){g, req, ask(g, req, NULL, show_metrics, s)};
	if (s != NULL && s->query != NULL) {
		jsl_http_on_gone(req, free_scrape, s);
		return;
	}
	free(s);
	jsl_http_reply_text(req, 503, "Out of memory");
}
