/* SPDX-License-Identifier: BSD-2-Clause */
/* Refused calls; see refusals.h. The timer runs only while there are recent ones. */

#include "config.h"

#include <event2/event.h>
#include <stdlib.h>

#include "app/gateway/stats/refusals.h"
#include "base/clock.h"

struct jsl_refusals {
	struct jsl_store_client *store;
	const struct jsl_catalog *catalog;
	struct jsl_counts *counts;
	struct jsl_incidents incidents;
	struct event *timer;
};

static void report_soon(struct jsl_refusals *r)
{
	const struct timeval pause = {.tv_sec = 1};

	if (!evtimer_pending(r->timer, NULL))
		(void)evtimer_add(r->timer, &pause);
}

/* Returns the problems (given), or NULL without memory. */
static Store__FunctionProblems *find_problems(const struct jsl_refusals *r,
					      uint64_t now_us)
{
	const struct jsl_order *versions = &r->incidents.versions;
	Store__FunctionProblems *list = NULL;
	struct jsl_order all = {0};
	int err = 0;

	for (size_t i = 0; i < versions->n && err == 0; i++) {
		const Store__Endpoint *e =
			jsl_catalog_get(r->catalog, jsl_order_key(versions, i));

		if (e != NULL && jsl_store_is_current(e))
			err = jsl_incidents_report(&r->incidents, now_us, e,
						   "at a gateway", &all);
	}
	if (err == 0)
		list = jsl_function_problems_select(&all,
						    JSL_FUNCTION_PROBLEMS_OF_WORKER);
	jsl_function_problems_clear(&all);
	return list;
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_refusals *r = arg;
	uint64_t now_us = jsl_now_us();
	Store__FunctionProblems *problems = find_problems(r, now_us);

	(void)fd;
	(void)what;
	if (jsl_incidents_expire(&r->incidents, now_us) != UINT64_MAX || problems == NULL)
		report_soon(r);
	if (problems != NULL)
		jsl_store_client_report(r->store, problems);
}

void jsl_refusals_add(struct jsl_refusals *r, uint64_t number, enum jsl_incident cause)
{
	const Store__Endpoint *e = jsl_catalog_get(r->catalog, number);

	if (e == NULL)
		return;
	jsl_counts_add_event(r->counts, jsl_counts_open(r->counts, e), JSL_CALL_REFUSED);
	(void)jsl_incidents_add(&r->incidents, jsl_now_us(), e, cause);
	report_soon(r);
}

void jsl_refusals_on_shortage(void *refusals, uint64_t number, enum jsl_resource resource)
{
	enum jsl_incident cause;

	switch (resource) {
	case JSL_RESOURCE_CONNECTIONS:
	case JSL_RESOURCE_CALLS:
	case JSL_RESOURCE_NESTED_CALLS: cause = JSL_INCIDENT_CALL_LIMIT; break;
	case JSL_RESOURCE_STREAMS: cause = JSL_INCIDENT_STREAM_LIMIT; break;
	default: cause = JSL_INCIDENT_BUFFER_LIMIT; break;
	}
	jsl_refusals_add(refusals, number, cause);
}

struct jsl_refusals *jsl_refusals_new(struct event_base *base,
				      struct jsl_store_client *store,
				      struct jsl_counts *counts)
{
	struct jsl_refusals *r = calloc(1, sizeof(*r));

	if (r == NULL)
		return NULL;
	r->store = store;
	r->catalog = jsl_store_client_catalog(store);
	r->counts = counts;
	r->timer = evtimer_new(base, on_timer, r);
	if (r->timer == NULL) {
		free(r);
		return NULL;
	}
	return r;
}

void jsl_refusals_free(struct jsl_refusals *r)
{
	if (r == NULL)
		return;
	event_free(r->timer);
	jsl_incidents_deinit(&r->incidents);
	free(r);
}
