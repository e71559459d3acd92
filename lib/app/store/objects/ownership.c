/* SPDX-License-Identifier: BSD-2-Clause */
/* Transfers a function to another owner; see ownership.h. */

#include <string.h>

#include "app/store/model/settings.h"
#include "app/store/objects/api_keys.h"
#include "app/store/objects/holds.h"
#include "app/store/objects/ownership.h"
#include "app/store/objects/rows.h"
#include "app/store/objects/schedule.h"
#include "app/store/objects/settings.h"
#include "app/store/state/endpoint.h"
#include "base/rule.h"

/* True if @stored is a student's job that gets the new owner of @name as its teacher. The
 * teacher of an unfinished job must own the job's version, because only that version
 * keeps a deleted key in the state until the job's outputs are listed for it. */
static bool follows_function(const struct jsl_state *st,
			     const struct jsl_state_job *stored, const char *name)
{
	const Store__Job *job = stored->job;

	if (!job->has_teacher || strcmp(job->function, name) != 0)
		return false;
	if (stored->function != NULL)
		return stored->function->meta->listed;
	return jsl_rows_of_job(st, job) != NULL;
}

static size_t count_new_listings(const struct jsl_state *st, const struct jsl_holds *h,
				 const struct jsl_state_owner *to)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n; i++)
		n += jsl_state_listing(st, to->key->number, h->of[i]->file->sha256) ==
		     NULL;
	return n;
}

uint64_t jsl_ownership_cost(const struct jsl_state *st, const char *name,
			    const struct jsl_state_owner *to)
{
	const struct jsl_state_version *v = jsl_state_function(st, name, 0);
	uint64_t n = 0;

	if (v == NULL || v->owner == to)
		return 0;
	for (; v != NULL; v = jsl_state_older(st, v))
		n += count_new_listings(st, &v->holds, to);
	for (size_t i = 0; i < st->jobs.by_number.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&st->jobs.by_number, i);

		if (follows_function(st, stored, name))
			n += count_new_listings(st, &stored->outputs, to);
	}
	return n * JSL_STATE_LISTING_COST;
}

static size_t count_own_jobs(const struct jsl_state *st,
			     const struct jsl_state_version *v)
{
	size_t n = 0;

	for (size_t i = 0; v->n_jobs > 0 && i < st->unfinished.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&st->unfinished, i);

		n += stored->function == v && stored->owner == v->owner;
	}
	return n;
}

static int move_version(struct jsl_state *st, struct jsl_state_version *v,
			struct jsl_state_owner *to)
{
	uint64_t charge = v->charge + v->meta->n_aliases * JSL_STATE_ALIAS_COST;

	v->owner->function_bytes -= charge;
	v->owner->n_versions--;
	to->function_bytes += charge;
	to->n_versions++;
	v->owner = to;
	v->meta->owner = to->key->number;
	v->n_own_jobs = count_own_jobs(st, v);
	return jsl_holds_move(&v->holds, st, to, st->now_at);
}

/* A part of the endpoints' revision comes from the previous owner. The sum must grow, so
 * that workers replace the instances (W9). */
Store__Settings jsl_ownership_settings(const struct jsl_state *st,
				       const struct jsl_state_version *newest)
{
	Store__Settings settings = *jsl_state_settings(st, newest->meta->name);

	settings.name = newest->meta->name;
	JSL_STORE_SET(&settings, revision,
		      jsl_state_owner_revision(newest->owner) + settings.revision + 1);
	JSL_STORE_SET(&settings, owned_since, newest->meta->number + 1);
	return settings;
}

/* The versions have moved already. */
static int move_settings(struct jsl_state *st, const Store__Settings *settings,
			 struct jsl_state_owner *from, struct jsl_state_owner *to)
{
	from->function_bytes -= jsl_settings_cost(settings);
	to->function_bytes += jsl_settings_cost(settings);
	return jsl_state_set_settings(st, settings);
}

/* Makes @teacher the teacher of a student's job, and the owner of its outputs. */
static int set_teacher(struct jsl_state *st, struct jsl_state_job *stored,
		       struct jsl_state_owner *teacher)
{
	jsl_state_count_taught(st, stored->job, -1);
	stored->job->teacher = teacher->key->number;
	jsl_state_count_taught(st, stored->job, 1);
	if (stored->packed != NULL) {
		jsl_blob_unref(stored->packed);
		stored->packed = jsl_store_pack(&stored->job->base);
	}
	return jsl_holds_move(&stored->outputs, st, teacher, JSL_STATE_NOT_ITS_OWN);
}

static int move_submissions(struct jsl_state *st, const char *name,
			    struct jsl_state_owner *to)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < st->jobs.by_number.n; i++) {
		struct jsl_state_job *stored = jsl_order_at(&st->jobs.by_number, i);

		if (follows_function(st, stored, name) && JSL_RULE(S37_JOBS))
			r = set_teacher(st, stored, to);
	}
	return r;
}

int jsl_ownership_transfer(struct jsl_state *st, const char *name,
			   struct jsl_state_owner *to, uint64_t wall_ms)
{
	struct jsl_state_version *newest = jsl_state_function(st, name, 0);
	Store__Settings settings = jsl_ownership_settings(st, newest);
	struct jsl_state_owner *from = newest->owner;
	int r = 0;

	from->n_functions--;
	to->n_functions++;
	for (struct jsl_state_version *v = newest; r == 0 && v != NULL;
	     v = jsl_state_older(st, v))
		r = move_version(st, v, to);
	if (r == 0)
		r = move_settings(st, &settings, from, to);
	if (r == 0)
		r = move_submissions(st, name, to);
	/* S30: the runs that were missed for lack of `hosting` are not repeated. */
	if (r == 0 && !jsl_endpoint_has_hosting(from))
		r = jsl_schedule_resume(st, name, wall_ms);
	jsl_state_collect_owner(st, from);
	return r;
}
