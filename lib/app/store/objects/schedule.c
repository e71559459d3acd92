/* SPDX-License-Identifier: BSD-2-Clause */
/* Free and spent minutes; see schedule.h. */

#include "app/store/model/crontab.h"
#include "app/store/model/plan.h"
#include "app/store/model/settings.h"
#include "app/store/objects/schedule.h"
#include "app/store/objects/settings.h"
#include "app/store/state/endpoint.h"
#include "base/rule.h"
#include "base/util.h"

#define ENDLESS UINT64_MAX
/* A clock that is behind by this many minutes waits, and makes up for no missed tick. */
#define SKEW_MAX 60

uint64_t jsl_schedule_minute(uint64_t wall_ms)
{
	return jsl_min(wall_ms / JSL_SCHEDULE_MINUTE_MS, JSL_SETTINGS_MINUTE_MAX);
}

static bool read_crontab(const Store__Settings *settings, struct jsl_crontab *ret_crontab)
{
	const Store__TimeZone *zone = settings->time_zone;
	char why[JSL_CRONTAB_WHY_MAX];

	return settings->schedule != NULL &&
	       jsl_crontab_parse(settings->schedule, ret_crontab, why) &&
	       (zone == NULL || jsl_zone_parse(zone->rules, &ret_crontab->zone));
}

/* ---- reading ---- */

bool jsl_schedule_is_active(const struct jsl_state *st, const Store__Settings *settings)
{
	const struct jsl_state_version *v;

	if (settings->schedule == NULL)
		return false;
	v = jsl_state_function(st, settings->name, 0);
	return jsl_plan_has_code(v->request) &&
	       (jsl_endpoint_has_hosting(v->owner) || !JSL_RULE(S30_HOSTING));
}

static bool is_busy(const struct jsl_state *st, const Store__Settings *settings)
{
	return jsl_order_get(&st->unfinished, settings->scheduled_job) != NULL &&
	       JSL_RULE(S30_BUSY);
}

/* The free range that has @minute, or NULL. */
static const Store__Minutes *range_of(const Store__Settings *settings, uint64_t minute)
{
	for (size_t i = 0; i < settings->n_free; i++)
		if (settings->free[i]->after < minute &&
		    minute < settings->free[i]->before)
			return settings->free[i];
	return NULL;
}

struct jsl_tick jsl_schedule_due(const struct jsl_state *st,
				 const Store__Settings *settings, uint64_t wall_ms)
{
	uint64_t now = jsl_schedule_minute(wall_ms), after;
	const Store__Minutes *range = range_of(settings, now);
	struct jsl_crontab c;

	if (range == NULL || is_busy(st, settings) || !read_crontab(settings, &c))
		return (struct jsl_tick){0};
	/* The first range lies before the schedule was set, and has no missed ticks. */
	after = range->after != 0 && JSL_RULE(S30_MISSED) ? range->after : now - 1;
	return (struct jsl_tick){jsl_crontab_last(&c, after, now), range->after};
}

uint64_t jsl_schedule_next_run(const struct jsl_state *st,
			       const Store__Settings *settings, uint64_t wall_ms)
{
	uint64_t next, now = jsl_schedule_minute(wall_ms);
	struct jsl_crontab c;

	if (!jsl_schedule_is_active(st, settings) || !read_crontab(settings, &c))
		return 0;
	next = jsl_schedule_due(st, settings, wall_ms).minute;
	for (size_t i = 0; i < settings->n_free; i++) {
		const Store__Minutes *range = settings->free[i];
		uint64_t tick = jsl_crontab_next(&c, jsl_max(range->after, now));

		if (tick < range->before && (next == 0 || tick < next))
			next = tick;
	}
	return next * JSL_SCHEDULE_MINUTE_MS;
}

bool jsl_schedule_takes(const struct jsl_state *st, const Store__Job *job)
{
	const struct jsl_state_version *v =
		jsl_order_get(&st->versions, job->function_number);
	const Store__Settings *settings;

	/* The name of a deleted version may belong to another function. */
	if (v == NULL || (!v->meta->listed && JSL_RULE(S30_DELETED)))
		return false;
	/* After a transfer, the leader submits the tick again for the new owner (S37). */
	if (job->owner != v->meta->owner)
		return false;
	settings = jsl_state_settings(st, v->meta->name);
	return jsl_schedule_is_active(st, settings) && !is_busy(st, settings) &&
	       (range_of(settings, jsl_schedule_minute(job->scheduled)) != NULL ||
		!JSL_RULE(S30_ONCE));
}

/* ---- changing ---- */

/* Free ranges, the last used one first. One of them is endless. */
struct ranges {
	Store__Minutes of[JSL_SETTINGS_RANGES_MAX + 1],
		*list[JSL_SETTINGS_RANGES_MAX + 1];
	size_t n;
};

static void add_range(struct ranges *r, uint64_t after, uint64_t before)
{
	Store__Minutes *range = r->list[r->n] = &r->of[r->n];

	store__minutes__init(range);
	range->after = after;
	range->before = before;
	r->n++;
}

static bool has_leap(const Store__Settings *settings, const Store__Minutes *range,
		     uint64_t minute)
{
	struct jsl_crontab c;

	return read_crontab(settings, &c) &&
	       jsl_crontab_next(&c, range->after) + SKEW_MAX < minute &&
	       JSL_RULE(S30_LEAP);
}

/* Spends the minutes of one range up to @minute, and stores @settings. */
static int spend(struct jsl_state *st, Store__Settings settings, uint64_t minute)
{
	const Store__Minutes *used = range_of(&settings, minute);
	struct ranges r = {0};

	if (used != NULL)
		add_range(&r, minute, used->before);
	if (used != NULL && has_leap(&settings, used, minute))
		add_range(&r, used->after, minute - SKEW_MAX);
	for (size_t i = 0; i < settings.n_free; i++)
		if (settings.free[i] != used)
			add_range(&r, settings.free[i]->after, settings.free[i]->before);
	if (r.n > JSL_SETTINGS_RANGES_MAX &&
	    r.of[JSL_SETTINGS_RANGES_MAX].before == ENDLESS && JSL_RULE(S30_ENDLESS))
		r.of[JSL_SETTINGS_RANGES_MAX - 1] = r.of[JSL_SETTINGS_RANGES_MAX];
	settings.free = r.list;
	settings.n_free = jsl_min(r.n, JSL_SETTINGS_RANGES_MAX);
	return jsl_state_set_settings(st, &settings);
}

int jsl_schedule_job_added(struct jsl_state *st, const Store__Job *job)
{
	const struct jsl_state_version *v =
		jsl_order_get(&st->versions, job->function_number);
	Store__Settings settings = *jsl_state_settings(st, v->meta->name);

	JSL_STORE_SET(&settings, scheduled_job, job->number);
	return spend(st, settings,
		     JSL_RULE(S30_SPENT) ? jsl_schedule_minute(job->scheduled) : 0);
}

int jsl_schedule_job_ended(struct jsl_state *st, const Store__Job *job, uint64_t wall_ms)
{
	if (job->function == NULL ||
	    jsl_state_settings(st, job->function)->scheduled_job != job->number ||
	    !JSL_RULE(S30_SKIPPED))
		return 0;
	return jsl_schedule_resume(st, job->function, wall_ms);
}

int jsl_schedule_resume(struct jsl_state *st, const char *name, uint64_t wall_ms)
{
	Store__Settings settings = *jsl_state_settings(st, name);
	struct ranges all = {0};

	if (settings.schedule == NULL)
		return 0;
	if (settings.n_free == 0) {
		add_range(&all, 0, ENDLESS);
		settings.free = all.list;
		settings.n_free = all.n;
	}
	return spend(st, settings, jsl_schedule_minute(wall_ms));
}

int jsl_schedule_resume_all(struct jsl_state *st, const struct jsl_state_owner *owner,
			    uint64_t wall_ms)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < st->listed.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->listed, i);

		if ((owner == NULL || v->owner == owner) &&
		    jsl_state_function(st, v->meta->name, 0) == v)
			r = jsl_schedule_resume(st, v->meta->name, wall_ms);
	}
	return r;
}
