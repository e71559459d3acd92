/* SPDX-License-Identifier: BSD-2-Clause */
/* Recurring incidents of functions; see incidents.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/store/model/incidents.h"
#include "base/util.h"

#define BURST_US	   UINT64_C(1000000)
#define CALL_WINDOW_US	   UINT64_C(60000000)
#define EVICTION_WINDOW_US UINT64_C(600000000)
#define CRASH_WINDOW_US	   UINT64_C(1800000000) /* a leak needs time to fill a heap */
#define THRESHOLD_MAX	   5

/* The incidents of one series count towards the same problem. */
enum series_id { REFUSALS, LOSSES, BLOCKAGES, CRASHES, EXHAUSTIONS, EVICTIONS, SERIES };

static const struct rule {
	Store__FunctionProblem__Code code;
	unsigned int threshold;
	uint64_t window_us;
	const char *symptom;
} rules[SERIES] = {
	[REFUSALS] = {JSL_FUNCTION_PROBLEM(REFUSING_CALLS), 5, CALL_WINDOW_US,
		      "keeps refusing calls"},
	[LOSSES] = {JSL_FUNCTION_PROBLEM(LOSING_CALLS), 5, CALL_WINDOW_US,
		    "keeps losing calls that wait"},
	[BLOCKAGES] = {JSL_FUNCTION_PROBLEM(BLOCKED), 5, CALL_WINDOW_US,
		       "has reached its concurrency"},
	[CRASHES] = {JSL_FUNCTION_PROBLEM(CRASHING), 3, CRASH_WINDOW_US,
		     "keeps crashing"},
	[EXHAUSTIONS] = {JSL_FUNCTION_PROBLEM(OUT_OF_MEMORY), 3, CRASH_WINDOW_US,
			 "keeps running out of memory"},
	[EVICTIONS] = {JSL_FUNCTION_PROBLEM(EVICTED), 3, EVICTION_WINDOW_US,
		       "keeps being evicted"},
};

#define RAISE_INSTANCES                                                         \
	"Its API key has reached its quota of instances. Raise the quota with " \
	"jsl-client key --instances."

static const struct {
	enum series_id series;
	const char *advice;
} kinds[JSL_INCIDENTS] = {
	[JSL_INCIDENT_CALL_LIMIT] =
		{REFUSALS,
		 "Too many calls are open. Raise the function's --concurrency or "
		 "--max-instances if its calls wait. Otherwise raise the API key's "
		 "quota with jsl-client key --calls, or gateway-limits.connections in "
		 "jsl.conf."},
	[JSL_INCIDENT_STREAM_LIMIT] =
		{REFUSALS,
		 "Too many streams are open. Raise the API key's quota with jsl-client"
		 " key --streams, or gateway-limits.streams in jsl.conf."},
	[JSL_INCIDENT_BUFFER_LIMIT] =
		{REFUSALS,
		 "Large bodies fill the gateway's buffers. Deploy the function with "
		 "--stream, or add a gateway."},
	[JSL_INCIDENT_NO_INSTANCE] =
		{REFUSALS,
		 "No instance can take them. Unless another warning names the cause, "
		 "raise --concurrency or --max-instances, or --max-streams for "
		 "streams."},
	[JSL_INCIDENT_WAITED_FOR_SLOT] =
		{LOSSES,
		 "They time out or their clients leave, because all instances are "
		 "busy. Raise --concurrency or --max-instances, or add a worker if the"
		 " CPUs are busy."},
	[JSL_INCIDENT_WAITED_FOR_START] =
		{LOSSES,
		 "They time out or their clients leave before an instance is ready. "
		 "Raise --idle-ms, or keep an instance running with --min-instances."},
	[JSL_INCIDENT_WAITED_FOR_MEMORY] =
		{LOSSES,
		 "There is no memory for another instance. Raise functions.memory-mb "
		 "in jsl.conf, or lower the --idle-ms or --min-instances of other "
		 "functions."},
	[JSL_INCIDENT_WAITED_FOR_QUOTA] = {LOSSES, RAISE_INSTANCES},
	[JSL_INCIDENT_BLOCKED] =
		{BLOCKAGES,
		 "Its calls use hardly any CPU, as with long polling or a slow "
		 "database, and further calls have to wait. Raise --concurrency."},
	[JSL_INCIDENT_CRASH] =
		{CRASHES, "The function's log has the reason. Correct its code or its "
			  "environment variables, or use jsl-client rollback."},
	[JSL_INCIDENT_TIME_LIMIT] =
		{CRASHES,
		 "Its instances exceed a time limit, which the function's log names. "
		 "Raise --wall-ms or --cpu-ms."},
	[JSL_INCIDENT_OUT_OF_MEMORY] =
		{EXHAUSTIONS,
		 "Raise --memory-mb, lower --concurrency, or look for a memory leak."},
	[JSL_INCIDENT_EVICTED_FOR_MEMORY] =
		{EVICTIONS, "The worker's instances use all their memory. Raise "
			    "functions.memory-mb in jsl.conf, or deploy functions with "
			    "--hibernate."},
	[JSL_INCIDENT_EVICTED_FOR_QUOTA] = {EVICTIONS, RAISE_INSTANCES},
	[JSL_INCIDENT_EVICTED_FOR_DISK] =
		{EVICTIONS,
		 "The images of sleeping instances use all their disk space. Raise "
		 "functions.hibernation-mb in jsl.conf."},
	[JSL_INCIDENT_EVICTED_FOR_SLEEPERS] =
		{EVICTIONS,
		 "Too many instances are sleeping. Raise the API key's quota with "
		 "jsl-client key --sleeping, or functions.max-sleeping in jsl.conf."},
};

struct series {
	/* When its last incidents leave the window, the newest first. */
	uint64_t until_us[THRESHOLD_MAX];
	enum jsl_incident last; /* it selects the advice */
};

struct version {
	uint64_t revision;
	struct series series[SERIES];
};

static uint64_t problem_until_us(const struct version *v, enum series_id id)
{
	return v->series[id].until_us[rules[id].threshold - 1];
}

static struct version *find_or_add(struct jsl_incidents *all, uint64_t number)
{
	struct version *v = jsl_order_get(&all->versions, number);

	if (v != NULL)
		return v;
	v = calloc(1, sizeof(*v));
	if (v != NULL && jsl_order_add(&all->versions, number, v) == 0)
		return v;
	free(v);
	return NULL;
}

bool jsl_incidents_add(struct jsl_incidents *all, uint64_t now_us,
		       const Store__Endpoint *e, enum jsl_incident incident)
{
	enum series_id id = kinds[incident].series;
	uint64_t until_us = now_us + rules[id].window_us;
	struct version *v = find_or_add(all, e->number);
	struct series *s;
	bool was_problem;

	if (v == NULL)
		return false;
	if (v->revision != e->revision)
		*v = (struct version){.revision = e->revision};
	s = &v->series[id];
	if (until_us < s->until_us[0] + BURST_US)
		return false;
	was_problem = now_us < problem_until_us(v, id);
	memmove(s->until_us + 1, s->until_us, sizeof(s->until_us) - sizeof(until_us));
	s->until_us[0] = until_us;
	s->last = incident;
	return !was_problem && now_us < problem_until_us(v, id);
}

int jsl_incidents_report(const struct jsl_incidents *all, uint64_t now_us,
			 const Store__Endpoint *e, const char *place,
			 struct jsl_order *problems)
{
	const struct version *v = jsl_order_get(&all->versions, e->number);
	char text[JSL_FUNCTION_PROBLEM_TEXT_MAX];
	int r = 0;

	if (v == NULL || v->revision != e->revision)
		return 0;
	for (enum series_id id = 0; id < SERIES && r == 0; id++) {
		if (now_us >= problem_until_us(v, id))
			continue;
		snprintf(text, sizeof(text), "%s %s. %s", rules[id].symptom, place,
			 kinds[v->series[id].last].advice);
		r = jsl_function_problems_add_of(problems, e, rules[id].code, text);
	}
	return r;
}

/* When a problem or a series of @v ends next; UINT64_MAX: all have ended. */
static uint64_t next_end_us(const struct version *v, uint64_t now_us)
{
	uint64_t next_us = UINT64_MAX;

	for (enum series_id id = 0; id < SERIES; id++) {
		if (now_us < problem_until_us(v, id))
			next_us = jsl_min(next_us, problem_until_us(v, id));
		else if (now_us < v->series[id].until_us[0])
			next_us = jsl_min(next_us, v->series[id].until_us[0]);
	}
	return next_us;
}

uint64_t jsl_incidents_expire(struct jsl_incidents *all, uint64_t now_us)
{
	uint64_t next_us = UINT64_MAX;

	for (size_t i = all->versions.n; i-- > 0;) {
		struct version *v = jsl_order_at(&all->versions, i);
		uint64_t end_us = next_end_us(v, now_us);

		next_us = jsl_min(next_us, end_us);
		if (end_us != UINT64_MAX)
			continue;
		jsl_order_remove(&all->versions, jsl_order_key(&all->versions, i), v);
		free(v);
	}
	return next_us;
}

void jsl_incidents_deinit(struct jsl_incidents *all)
{
	for (size_t i = 0; i < all->versions.n; i++)
		free(jsl_order_at(&all->versions, i));
	jsl_order_deinit(&all->versions);
}
