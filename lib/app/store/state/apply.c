/* SPDX-License-Identifier: BSD-2-Clause */
/* Applies the commands to the state; see state.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/limits.h"
#include "app/store/model/results.h"
#include "app/store/model/retries.h"
#include "app/store/model/settings.h"
#include "app/store/objects/aliases.h"
#include "app/store/objects/collected.h"
#include "app/store/objects/ownership.h"
#include "app/store/objects/rows.h"
#include "app/store/objects/schedule.h"
#include "app/store/state/state.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

static int refuse(struct jsl_state_effect *e, Store__Code code)
{
	e->code = code;
	return 0;
}

/* S26: an UNLIST may have come after the leader's check. Refuses @c unless the owner
 * @number has the files of its request. With @shares, that owner may get them from
 * others. */
static int check_files(struct jsl_state *st, const Store__Command *c, uint64_t number,
		       bool shares, struct jsl_state_effect *e)
{
	jsl_autorelease Store__Request *request =
		jsl_store_unpack(&store__request__descriptor, c->request);
	int r = 1;

	if (request == NULL)
		return JSL_E_CORRUPT;
	if (jsl_holds_count_lacking(st, number, request) == 0 || !JSL_RULE(S26_APPLY))
		return 0;
	if (shares)
		r = jsl_holds_share(st, number, request);
	return r > 0 ? refuse(e, STORE__CODE__NO_FILE) : r;
}

/* ---- jobs ---- */

bool jsl_state_is_repeat(const struct jsl_state *st, const Store__Job *job,
			 ProtobufCBinaryData request, struct jsl_state_effect *ret_effect)
{
	struct jsl_state_job *stored = jsl_state_job(st, job->id);

	if (stored == NULL)
		stored = jsl_state_job_by_idempotency(st, job->owner, job->idempotency);
	if (stored == NULL)
		return false;
	if (stored->job->owner == job->owner &&
	    jsl_store_same(jsl_store_bytes(stored->request), request))
		*ret_effect = (struct jsl_state_effect){.stored = stored};
	else
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__KEY_REUSED};
	return true;
}

/* S33: the job of a student needs a listed version, because its row ends with the task.
 */
static bool has_its_version(const struct jsl_state *st, const Store__Job *job)
{
	const struct jsl_state_version *v =
		jsl_order_get(&st->versions, job->function_number);

	if (job->has_teacher && JSL_RULE(S33_LISTED))
		return v != NULL && v->meta->listed && job->function != NULL &&
		       strcmp(job->function, v->meta->name) == 0;
	return job->function_number == 0 || (v != NULL && jsl_state_is_usable(v));
}

/* S37: a transfer of the task may have come after the leader admitted @job. */
static void update_teacher(const struct jsl_state *st, Store__Job *job)
{
	const struct jsl_state_version *v =
		jsl_order_get(&st->versions, job->function_number);

	if (job->has_teacher && v != NULL && JSL_RULE(S37_LATE_JOB))
		job->teacher = v->meta->owner;
}

static int submit(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	int r;

	if (c->job == NULL || jsl_state_job_ended(c->job) || c->job->ended_at != 0)
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, c->job->owner))
		return refuse(e, STORE__CODE__NO_KEY);
	if (jsl_state_is_repeat(st, c->job, c->request, e))
		return 0;
	if (!has_its_version(st, c->job))
		return refuse(e, STORE__CODE__NOT_FOUND);
	if (c->job->has_scheduled && !jsl_schedule_takes(st, c->job))
		return 0;
	r = c->job->names_files ? check_files(st, c, c->job->owner, false, e) : 0;
	if (r < 0 || e->code != STORE__CODE__OK)
		return r;
	update_teacher(st, c->job);
	c->job->number = ++st->last_number;
	r = jsl_state_add_job(st, jsl_steal(&c->job), c->request, &e->stored);
	e->created = true;
	if (r == 0 && e->stored->job->has_scheduled)
		r = jsl_schedule_job_added(st, e->stored->job);
	if (r == 0)
		r = jsl_rows_job_added(st, e->stored);
	return r < 0 ? r : jsl_state_changed(st, e->stored, jsl_order_add);
}

/* The job of a command about a run. NULL if the job or the run has ended (S1). */
static struct jsl_state_job *find_unfinished(const struct jsl_state *st,
					     const Store__Command *c)
{
	struct jsl_state_job *stored =
		c->n_ids == 1 ? jsl_state_job(st, c->ids[0]) : NULL;

	if (stored == NULL || (c->run != NULL && c->run->index >= stored->job->n_runs))
		return NULL;
	if (!JSL_RULE(S1_END))
		return stored;
	if (c->run != NULL && jsl_state_run_ended(stored->job->runs[c->run->index]))
		return NULL;
	return jsl_state_job_ended(stored->job) ? NULL : stored;
}

/* S11: `started` grows with each execution, so that readers can tell them apart. */
static void note_start(Store__Job *job, const Store__Command *c)
{
	const Store__Start *start = c->run->start;
	Store__Run *run = job->runs[c->run->index];

	run->start->deaths = start->deaths;
	if (jsl_state_same_start(run->start, start))
		return;
	run->start->worker = start->worker;
	run->start->boot = start->boot;
	run->start->epoch = start->epoch;
	run->start->attempt = start->attempt;
	run->queued_ms = c->now_at > job->ready_at ? c->now_at - job->ready_at : 0;
	run->status = job->status = JSL_STORE_RUNNING;
	if (!job->with_cases || job->started == 0)
		job->started = c->wall > job->started ? c->wall : job->started + 1;
}

/* S31: a session may repeat the STARTED and the RETRY that an earlier session has left in
 * the outbox. */
static bool is_retried(const Store__Job *job, const Store__Command *c)
{
	return c->retried != job->n_failures;
}

static int started(struct jsl_state *st, const Store__Command *c,
		   struct jsl_state_effect *e)
{
	if (c->run == NULL)
		return JSL_E_CORRUPT;
	e->stored = find_unfinished(st, c);
	if (e->stored == NULL || (is_retried(e->stored->job, c) && JSL_RULE(S31_STARTED)))
		return 0;
	note_start(e->stored->job, c);
	return jsl_state_changed(st, e->stored, jsl_order_add);
}

/* Takes the failure out of @c. */
static int add_failure(Store__Job *job, Store__Command *c)
{
	Store__Failure **all =
		reallocarray(job->failures, job->n_failures + 1, sizeof(void *));

	if (all == NULL)
		return -ENOMEM;
	c->failure->worker = c->run->start->worker;
	c->failure->ended = jsl_max(c->wall, job->started);
	all[job->n_failures++] = jsl_steal(&c->failure);
	job->failures = all;
	return jsl_retries_are_sound(job) ? 0 : JSL_E_CORRUPT;
}

static int retry(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	Store__Job *job;
	int r;

	if (c->run == NULL || c->failure == NULL)
		return JSL_E_CORRUPT;
	e->stored = find_unfinished(st, c);
	if (e->stored == NULL || (is_retried(e->stored->job, c) && JSL_RULE(S31_ONCE)))
		return 0;
	job = e->stored->job;
	note_start(job, c);
	r = add_failure(job, c);
	if (r < 0)
		return r;
	/* S11: the further run may have the same worker, epoch and attempt. */
	if (JSL_RULE(S31_START))
		jsl_state_reset_run(job->runs[0]);
	job->status = JSL_STORE_WAITING;
	/* Store time is rounded down, and a pause must not end early. */
	job->ready_at = c->now_at + (JSL_RULE(S31_PAUSE) ? (uint64_t)c->pause_ms + 1 : 0);
	return jsl_state_changed(st, e->stored, jsl_order_add);
}

/* Ends the unfinished runs with @from <= index < @to. Takes @result. */
static int end_runs(struct jsl_state_job *stored, size_t from, size_t to, uint32_t status,
		    struct jsl_blob *result)
{
	if (result == NULL)
		return -ENOMEM;
	for (size_t i = from; i < to; i++) {
		Store__Run *run = stored->job->runs[i];

		if (jsl_state_run_ended(run) && JSL_RULE(S1_END))
			continue;
		run->status = status;
		run->order = ++stored->n_ended;
		stored->results[i] = jsl_blob_ref(result);
	}
	jsl_blob_unref(result);
	return 0;
}

/* The status of the first run that has failed. A failed checker comes first, because the
 * owner of the cases must learn of it (S35). */
static uint32_t final_status(const Store__Job *job)
{
	uint32_t status = JSL_STATUS_OK;

	for (size_t i = 0; i < job->n_runs; i++)
		if (status == JSL_STATUS_OK ||
		    job->runs[i]->status == JSL_STATUS_CHECKER_ERROR)
			status = job->runs[i]->status;
	return status;
}

static int end_job(struct jsl_state *st, struct jsl_state_job *stored,
		   const Store__Command *c)
{
	Store__Job *job = stored->job;
	jsl_autounref struct jsl_blob *summary =
		jsl_results_summary(job, stored->results, JSL_STATE_SUMMARY_MAX);
	ProtobufCBinaryData copy = {jsl_blob_len(summary), NULL};
	int r;

	if (summary == NULL || (copy.data = malloc(copy.len + 1)) == NULL)
		return -ENOMEM;
	memcpy(copy.data, jsl_blob_data(summary), copy.len);
	free(job->summary.data);
	JSL_STORE_SET(job, summary, copy);
	job->status = final_status(job);
	job->end_seq = ++st->last_end_seq;
	if (!JSL_RULE(S13_ORDER)) {
		job->end_seq = job->number;
		st->last_end_seq = st->last_number;
	}
	job->ended = jsl_max(c->wall, job->started);
	job->ended_at = c->now_at;
	r = job->has_scheduled ? jsl_schedule_job_ended(st, job, c->wall) : 0;
	return r < 0 ? r : jsl_rows_job_ended(st, stored);
}

static int end(struct jsl_state *st, const Store__Command *c, struct jsl_state_effect *e)
{
	struct jsl_state_job *stored = e->stored = find_unfinished(st, c);
	const Store__Run *run = c->run;
	size_t rest = run != NULL ? (size_t)run->index + 1 : 0;
	int r = 0;

	if (stored == NULL)
		return 0;
	if (run != NULL) {
		note_start(stored->job, c);
		stored->job->output_bytes += c->output_bytes;
		r = end_runs(stored, run->index, rest, run->status,
			     jsl_blob_new(run->result.data, run->result.len));
		if (r == 0)
			r = jsl_collected_add(st, stored, run->index);
	}
	if (r == 0 && c->has_rest)
		r = end_runs(stored, rest, stored->job->n_runs, c->rest,
			     jsl_results_encode_status(c->rest));
	if (r == 0 && stored->n_ended >= stored->job->n_runs)
		r = end_job(st, stored, c);
	return r < 0 ? r : jsl_state_changed(st, stored, jsl_order_add);
}

static void note_missed(struct jsl_state_jobs *jobs, const struct jsl_state_job *stored)
{
	jobs->missed_seq = jsl_max(jobs->missed_seq, stored->job->end_seq);
}

static int delete_jobs(struct jsl_state *st, const Store__Command *c)
{
	for (size_t i = 0; i < c->n_ids; i++) {
		struct jsl_state_job *stored = jsl_state_job(st, c->ids[i]);

		if (stored == NULL || !jsl_state_job_ended(stored->job))
			continue;
		if (c->automatic && JSL_RULE(S13_MISSED)) {
			note_missed(&st->jobs, stored);
			note_missed(&stored->owner->jobs, stored);
		}
		jsl_state_remove_job(st, stored);
	}
	return 0;
}

/* ---- functions ---- */

static int add_version(struct jsl_state *st, Store__Command *c, uint64_t version,
		       uint64_t owner)
{
	Store__Version *v = malloc(sizeof(*v));

	if (v == NULL)
		return -ENOMEM;
	store__version__init(v);
	v->name = jsl_steal(&c->name);
	v->version = version;
	v->number = ++st->last_number;
	v->owner = owner;
	v->created = c->wall;
	v->id = c->ids[0];
	c->n_ids = 0; /* the version has taken the id */
	v->listed = true;
	return jsl_state_add_version(st, v, c->request);
}

/* The version that an earlier copy of the same RPC has stored, or NULL. */
static struct jsl_state_version *find_repeat(const struct jsl_state *st,
					     const Store__Command *c)
{
	struct jsl_state_version *v = jsl_state_function(st, c->name, 0);

	while (v != NULL && !jsl_store_same(v->meta->id, c->ids[0]))
		v = jsl_state_older(st, v);
	return v;
}

static bool has_only_settings(const Store__Command *c)
{
	return c->kind == STORE__COMMAND__KIND__DEPLOY && !c->has_request;
}

bool jsl_state_adds_version(const struct jsl_state *st, const Store__Command *c)
{
	const struct jsl_state_version *last = jsl_state_function(st, c->name, 0);

	return !has_only_settings(c) &&
	       (last == NULL ||
		!jsl_store_same(jsl_store_bytes(last->packed), c->request));
}

static uint64_t oldest_number(const struct jsl_state *st, const char *name)
{
	uint64_t number = 0;

	for (const struct jsl_state_version *v = jsl_state_function(st, name, 0);
	     v != NULL; v = jsl_state_older(st, v))
		number = v->meta->number;
	return number;
}

/* S37: a previous owner may have left a version that prints the variables. Of its
 * versions, only the one that is still the newest gets a value that is set later. */
static void shield_values(const struct jsl_state *st, Store__Settings *settings)
{
	uint64_t newest = jsl_state_function(st, settings->name, 0)->meta->number;
	uint64_t since = jsl_min(settings->owned_since, newest);

	if (since > settings->env_since && JSL_RULE(S37_VALUES))
		JSL_STORE_SET(settings, env_since, since);
}

static int change_settings(struct jsl_state *st, const Store__Command *c)
{
	const Store__Settings *by = c->settings;
	const Store__Settings *now = jsl_state_settings(st, by->name);
	struct jsl_settings merged;
	int r;

	jsl_settings_merge(now, by, &merged);
	if (merged.settings.n_env > 0 && !now->has_env_since)
		JSL_STORE_SET(&merged.settings, env_since, oldest_number(st, by->name));
	if (merged.settings.revision != now->revision && jsl_settings_have_values(by))
		shield_values(st, &merged.settings);
	r = merged.changed ? jsl_state_set_settings(st, &merged.settings) : 0;
	return r == 0 && merged.rescheduled ? jsl_schedule_resume(st, by->name, c->wall)
					    : r;
}

/* S28: the owner could read the values of an administrator, with a new version. */
static bool gives_values_away(const Store__Command *c,
			      const struct jsl_state_version *last)
{
	return last != NULL && last->meta->owner != c->owner && !c->has_new_owner &&
	       c->settings != NULL && jsl_settings_have_values(c->settings) &&
	       JSL_RULE(S28_OWNER);
}

/* S37: likewise for hidden cases and code. A deleted key reads nothing. */
static bool gives_material_away(const Store__Command *c,
				const struct jsl_state_version *last)
{
	return c->confidential && last != NULL && last->meta->owner != c->owner &&
	       !jsl_state_is_revoked(last->owner) && JSL_RULE(S37_CONFLICT);
}

/* The number of the owner that the function has after @c. A new function belongs to the
 * caller, also if an administrator takes over a reserved name (S23). */
static uint64_t owner_after(const Store__Command *c, const struct jsl_state_version *last)
{
	if (c->has_new_owner)
		return c->new_owner;
	return last != NULL ? last->meta->owner : c->owner;
}

static bool is_transfer(const Store__Command *c, const struct jsl_state_version *last)
{
	return last != NULL && last->meta->owner != owner_after(c, last);
}

/* Notes that the endpoints of all versions of @name may change. */
static void touch_function(const struct jsl_state *st, const char *name,
			   struct jsl_state_effect *e)
{
	const struct jsl_state_version *v = jsl_state_function(st, name, 0);

	while (v != NULL && e->n_touched < JSL_STORE_LISTED_MAX) {
		e->touched[e->n_touched++] = v->meta->number;
		v = jsl_state_older(st, v);
	}
}

bool jsl_state_is_settled(const struct jsl_state *st, const Store__Command *c,
			  struct jsl_state_effect *ret_effect)
{
	struct jsl_state_version *last = jsl_state_function(st, c->name, 0);
	struct jsl_state_version *same = find_repeat(st, c);
	struct jsl_settings merged;

	jsl_settings_merge(jsl_state_settings(st, c->name), c->settings, &merged);
	if (jsl_state_is_foreign(
		    last != NULL ? last : jsl_state_reservation(st, c->name, c->now_at),
		    c->owner) ||
	    gives_values_away(c, last))
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__FORBIDDEN};
	else if (same != NULL)
		*ret_effect = (struct jsl_state_effect){.version = same, .created = true};
	else if (gives_material_away(c, last))
		*ret_effect = (struct jsl_state_effect){
			.code = STORE__CODE__OWNER_CONFLICT, .version = last};
	else if (last == NULL && has_only_settings(c))
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__NOT_FOUND};
	else if (merged.too_large)
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__TOO_LARGE};
	else if (!jsl_state_adds_version(st, c) && !merged.changed &&
		 !is_transfer(c, last))
		*ret_effect = (struct jsl_state_effect){.version = last};
	else
		return false;
	return true;
}

static int add_first_version(struct jsl_state *st, Store__Command *c)
{
	struct jsl_state_version *deleted =
		jsl_state_reservation(st, c->name, st->now_at);
	uint64_t version = 1;

	if (deleted != NULL) {
		version += JSL_RULE(S23_VERSION) ? deleted->meta->version : 0;
		jsl_state_release(st, deleted);
	}
	return add_version(st, c, version, owner_after(c, NULL));
}

/* Unlists the versions that are neither among the newest nor have an alias (S29). */
static void drop_old_versions(struct jsl_state *st,
			      const struct jsl_state_version *newest)
{
	struct jsl_state_version *v, *older = jsl_state_older(st, newest);

	while ((v = older) != NULL) {
		older = jsl_state_older(st, v);
		if (newest->meta->version - v->meta->version >= JSL_STORE_VERSIONS_MAX &&
		    (v->meta->n_aliases == 0 || !JSL_RULE(S29_KEEPS)))
			jsl_state_unlist(st, v);
	}
}

static int add_next_version(struct jsl_state *st, Store__Command *c,
			    const Store__Version *last)
{
	int r = add_version(st, c, last->version + 1, last->owner);

	if (r == 0)
		drop_old_versions(st, jsl_state_function(st, last->name, 0));
	return r;
}

static int put_version(struct jsl_state *st, Store__Command *c,
		       struct jsl_state_effect *e)
{
	const struct jsl_state_version *last = e->version;
	int r = last != NULL ? add_next_version(st, c, last->meta)
			     : add_first_version(st, c);

	e->version = jsl_order_get(&st->versions, st->last_number);
	e->created = true;
	e->touched[e->n_touched++] = st->last_number;
	return r;
}

/* An administrator may store its own files for a key, or copy those of a key. */
static int check_new_version(struct jsl_state *st, const Store__Command *c,
			     struct jsl_state_effect *e)
{
	const struct jsl_state_version *last = jsl_state_function(st, c->name, 0);

	if (c->kind != STORE__COMMAND__KIND__DEPLOY || !jsl_state_adds_version(st, c))
		return 0;
	return check_files(st, c, owner_after(c, last), c->owner == JSL_STATE_ADMIN, e);
}

/* S38: the key may have been restricted after the leader's check. */
static bool is_submit_only(const struct jsl_state *st, uint64_t number)
{
	const struct jsl_state_owner *owner = jsl_order_get(&st->owners, number);

	return owner != NULL && owner->key->submit_only && JSL_RULE(S38_APPLY);
}

static int put_function(struct jsl_state *st, Store__Command *c,
			struct jsl_state_effect *e)
{
	int r;

	if (c->name == NULL || c->n_ids != 1)
		return JSL_E_CORRUPT;
	if (c->settings != NULL && (c->kind != STORE__COMMAND__KIND__DEPLOY ||
				    strcmp(c->settings->name, c->name) != 0))
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, c->owner))
		return refuse(e, STORE__CODE__NO_KEY);
	if (is_submit_only(st, c->owner))
		return refuse(e, STORE__CODE__FORBIDDEN);
	if (c->has_new_owner && !jsl_state_may_act(st, c->new_owner))
		return refuse(e, STORE__CODE__NOT_FOUND);
	if (jsl_state_is_settled(st, c, e))
		return 0;
	r = check_new_version(st, c, e);
	if (r < 0 || e->code != STORE__CODE__OK)
		return r;
	touch_function(st, c->name, e);
	e->version = jsl_state_function(st, c->name, 0);
	if (is_transfer(c, e->version))
		r = jsl_ownership_transfer(
			st, c->name, jsl_order_get(&st->owners, c->new_owner), c->wall);
	if (r == 0 && jsl_state_adds_version(st, c))
		r = put_version(st, c, e);
	return r == 0 && c->settings != NULL ? change_settings(st, c) : r;
}

static int delete_function(struct jsl_state *st, const Store__Command *c,
			   struct jsl_state_effect *e)
{
	struct jsl_state_version *v;
	int r = 0;

	if (c->name == NULL)
		return JSL_E_CORRUPT;
	v = jsl_state_function(st, c->name, 0);
	if (jsl_state_is_foreign(v, c->owner) || is_submit_only(st, c->owner))
		return refuse(e, STORE__CODE__FORBIDDEN);
	touch_function(st, c->name, e);
	if (v != NULL && JSL_RULE(S23) &&
	    (st->format >= JSL_STORE_FORMAT_0_3 || !JSL_RULE(S17_NAMES)))
		r = jsl_state_reserve(st, v, st->now_at + JSL_STATE_RESERVED_MS);
	while ((v = jsl_state_function(st, c->name, 0)) != NULL)
		jsl_state_unlist(st, v);
	return r;
}

static int change_alias(struct jsl_state *st, Store__Command *c,
			struct jsl_state_effect *e)
{
	if (c->name == NULL || c->alias == NULL || !jsl_alias_is_name(c->alias->name))
		return JSL_E_CORRUPT;
	if (c->kind == STORE__COMMAND__KIND__PUT_ALIAS &&
	    (c->alias->version == 0 || c->alias->id.len != JSL_STORE_ID_LEN))
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, c->owner))
		return refuse(e, STORE__CODE__NO_KEY);
	if (is_submit_only(st, c->owner))
		return refuse(e, STORE__CODE__FORBIDDEN);
	return jsl_aliases_is_settled(st, c, e) ? 0 : jsl_aliases_apply(st, c, e);
}

/* ---- API keys ---- */

static void touch_owner(const struct jsl_state_owner *owner, struct jsl_state_effect *e)
{
	if (owner->n_functions > 0)
		e->touched_owner = owner->key->number;
}

static void change_key(Store__ApiKey *key, Store__ApiKey *by)
{
	if (by->has_share)
		JSL_STORE_SET(key, share, by->share);
	if (by->has_running)
		JSL_STORE_SET(key, running, by->running);
	if (by->has_waiting)
		JSL_STORE_SET(key, waiting, by->waiting);
	if (by->has_per_minute)
		JSL_STORE_SET(key, per_minute, by->per_minute);
	if (by->has_jobs_mb)
		JSL_STORE_SET(key, jobs_mb, by->jobs_mb);
	if (by->has_functions_mb)
		JSL_STORE_SET(key, functions_mb, by->functions_mb);
	if (by->has_instances)
		JSL_STORE_SET(key, instances, by->instances);
	if (by->has_calls)
		JSL_STORE_SET(key, calls, by->calls);
	if (by->has_hosting)
		JSL_STORE_SET(key, hosting, by->hosting);
	if (by->has_submit_only)
		JSL_STORE_SET(key, submit_only, by->submit_only);
	if (by->limits != NULL) {
		jsl_store_release(key->limits);
		key->limits = jsl_steal(&by->limits);
	}
}

/* The running instances of @key must get the limits and the hosting of @by (W9). */
static void revise_key(const struct jsl_state *st, Store__ApiKey *key,
		       const Store__ApiKey *by)
{
	if (st->format >= JSL_STORE_FORMAT_0_3 &&
	    ((by->limits != NULL && !jsl_limits_equal(key->limits, by->limits)) ||
	     (by->has_hosting && by->hosting != key->hosting)))
		JSL_STORE_SET(key, revision, key->revision + 1);
}

static int put_key(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	int r;

	if (c->key == NULL || c->key->share == 0 || !c->key->has_hash ||
	    c->key->has_missed_seq || c->key->has_secret_number || c->key->has_revision)
		return JSL_E_CORRUPT;
	e->owner = jsl_state_key_named(st, c->key->name);
	if (e->owner != NULL) {
		bool resumes = c->key->hosting && !e->owner->key->hosting &&
			       JSL_RULE(S30_RESUME);

		e->created = jsl_store_same(e->owner->key->hash, c->key->hash);
		revise_key(st, e->owner->key, c->key);
		change_key(e->owner->key, c->key);
		touch_owner(e->owner, e);
		return resumes ? jsl_schedule_resume_all(st, e->owner, c->wall) : 0;
	}
	c->key->number = ++st->last_number;
	c->key->created = c->wall;
	r = jsl_state_add_key(st, jsl_steal(&c->key));
	e->owner = jsl_order_get(&st->owners, st->last_number);
	e->created = true;
	return r;
}

static void note_revoked(struct jsl_state_effect *e, const Store__ApiKey *key)
{
	e->revoked = key->number;
	memcpy(e->hash, key->hash.data, sizeof(e->hash));
}

static int new_secret(struct jsl_state *st, const Store__Command *c,
		      struct jsl_state_effect *e)
{
	if (c->key == NULL || c->key->hash.len != JSL_STORE_HASH_LEN)
		return JSL_E_CORRUPT;
	e->owner = jsl_state_key_named(st, c->key->name);
	if (e->owner == NULL)
		return refuse(e, STORE__CODE__NOT_FOUND);
	e->created = true;
	if (jsl_store_same(e->owner->key->hash, c->key->hash) && JSL_RULE(S1_SECRET))
		return 0;
	note_revoked(e, e->owner->key);
	return jsl_state_set_secret(st, e->owner, c->key->hash);
}

static int delete_key(struct jsl_state *st, const Store__Command *c,
		      struct jsl_state_effect *e)
{
	struct jsl_state_owner *owner;

	if (c->name == NULL)
		return JSL_E_CORRUPT;
	owner = jsl_state_key_named(st, c->name);
	if (owner == NULL)
		return 0;
	note_revoked(e, owner->key);
	touch_owner(owner, e);
	jsl_state_revoke(st, owner);
	return 0;
}

/* ---- files ---- */

static int list_file(struct jsl_state *st, const Store__Command *c,
		     struct jsl_state_effect *e)
{
	const Store__Listing *m = c->n_listings == 1 ? c->listings[0] : NULL;
	const struct jsl_state_file *f;

	if (m == NULL || m->sha256.len != JSL_FILES_HASH_LEN)
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, m->owner))
		return refuse(e, STORE__CODE__NO_KEY);
	f = jsl_state_file(st, m->sha256.data);
	if (f != NULL && f->size != m->size)
		return refuse(e, STORE__CODE__NO_FILE);
	return jsl_state_add_listing(st, m, &e->listing);
}

static int unlist_files(struct jsl_state *st, const Store__Command *c)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < c->n_listings; i++)
		r = jsl_state_remove_listing(st, c->listings[i]);
	return r;
}

/* ---- all commands ---- */

static int raise_format(struct jsl_state *st, const Store__Command *c)
{
	if (c->format > JSL_STORE_FORMAT)
		return JSL_E_VERSION;
	if (c->format > st->format)
		st->format = c->format;
	if (st->format >= JSL_STORE_FORMAT_0_3)
		st->edition++;
	return 0;
}

static int apply(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	switch (c->kind) {
	case STORE__COMMAND__KIND__TIME: return 0;
	case STORE__COMMAND__KIND__SUBMIT: return submit(st, c, e);
	case STORE__COMMAND__KIND__STARTED: return started(st, c, e);
	case STORE__COMMAND__KIND__RETRY: return retry(st, c, e);
	case STORE__COMMAND__KIND__END: return end(st, c, e);
	case STORE__COMMAND__KIND__DELETE: return delete_jobs(st, c);
	case STORE__COMMAND__KIND__PUT_FUNCTION:
	case STORE__COMMAND__KIND__DEPLOY: return put_function(st, c, e);
	case STORE__COMMAND__KIND__DELETE_FUNCTION: return delete_function(st, c, e);
	case STORE__COMMAND__KIND__PUT_ALIAS:
	case STORE__COMMAND__KIND__DELETE_ALIAS: return change_alias(st, c, e);
	case STORE__COMMAND__KIND__PUT_KEY:
	case STORE__COMMAND__KIND__PUT_KEY_WITH_HOSTING: return put_key(st, c, e);
	case STORE__COMMAND__KIND__DELETE_KEY: return delete_key(st, c, e);
	case STORE__COMMAND__KIND__FORMAT: return raise_format(st, c);
	case STORE__COMMAND__KIND__NEW_SECRET: return new_secret(st, c, e);
	case STORE__COMMAND__KIND__FILE: return list_file(st, c, e);
	case STORE__COMMAND__KIND__UNLIST: return unlist_files(st, c);
	default: return JSL_RULE(S17_UNKNOWN) ? JSL_E_VERSION : 0;
	}
}

int jsl_state_apply(struct jsl_state *st, Store__Command *c,
		    struct jsl_state_effect *ret_effect)
{
	int r;

	*ret_effect = (struct jsl_state_effect){0};
	if (c->now_at > INT64_MAX)
		return JSL_E_CORRUPT;
	st->now_at = jsl_max(st->now_at, c->now_at);
	while (jsl_order_key(&st->releases, 0) <= st->now_at)
		jsl_state_release(st, jsl_order_at(&st->releases, 0));
	jsl_state_age_listings(st, st->now_at);
	r = apply(st, c, ret_effect);
	if (st->edition != 0 &&
	    (ret_effect->n_touched > 0 || ret_effect->touched_owner != 0))
		st->edition++;
	return r;
}
