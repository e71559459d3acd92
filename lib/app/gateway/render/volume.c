/* SPDX-License-Identifier: BSD-2-Clause */
/* Volumes as JSON; see volume.h. The state combines the record and the report. */

#include "config.h"

#include <inttypes.h>

#include "app/gateway/render/store.h"
#include "app/gateway/render/volume.h"

static bool has_text(const char *text)
{
	return text != NULL && text[0] != '\0';
}

static const char *state_of(const Store__VolumeView *view)
{
	const Store__VolumeUsage *usage = view->usage;

	if (view->is_unclaimed)
		return "unclaimed";
	if (view->volume->state == STORE__VOLUME__STATE__CREATING)
		return "creating";
	if (view->volume->state == STORE__VOLUME__STATE__DELETING)
		return "deleting";
	if (view->volume->move != NULL)
		return "moving";
	if (usage == NULL)
		return "unavailable";
	if (has_text(usage->activity))
		return usage->activity;
	if (has_text(usage->problem))
		return "unavailable";
	return usage->is_releasing ? "releasing" : "ready";
}

json_t *jsl_render_snapshot(const Store__VolumeSnapshot *s)
{
	return json_pack("{s:o,s:o}", "id", jsl_json_text(s->id), "time",
			 jsl_render_time(s->time));
}

json_t *jsl_render_listed_snapshot(const Store__VolumeSnapshot *s, uint64_t generation)
{
	json_t *o = jsl_render_snapshot(s);

	jsl_json_set(&o, "kind", jsl_json_text(s->kind != NULL ? s->kind : "foreign"));
	if (s->version != 0)
		jsl_json_set(&o, "version", jsl_json_integer(s->version));
	jsl_json_set(&o, "bytes", jsl_json_integer(s->bytes));
	jsl_json_set(&o, "current_generation", json_boolean(s->generation == generation));
	return o;
}

static void add_snapshots(json_t **o, const Store__VolumeUsage *usage)
{
	if (usage->last_snapshot != NULL)
		jsl_json_set(o, "last_snapshot",
			     jsl_render_snapshot(usage->last_snapshot));
	jsl_json_set(o, "pending_snapshots", jsl_json_integer(usage->pending_snapshots));
	if (has_text(usage->snapshot_problem))
		jsl_json_set(o, "snapshot_problem",
			     jsl_json_text(usage->snapshot_problem));
	if (usage->has_progress_bytes)
		jsl_json_set(o, "progress_bytes",
			     jsl_json_integer(usage->progress_bytes));
	if (usage->progress_total != 0)
		jsl_json_set(o, "progress_total",
			     jsl_json_integer(usage->progress_total));
}

static void add_move(json_t **o, const Store__Volume *v)
{
	if (v->move != NULL)
		jsl_json_set(o, "move",
			     json_pack("{s:o,s:s?}", "worker",
				       jsl_json_integer(v->move->worker), "snapshot",
				       v->move->snapshot));
	if (has_text(v->move_problem))
		jsl_json_set(o, "move_problem", jsl_json_text(v->move_problem));
}

static const char *repository_of(const Store__VolumeView *view)
{
	if (!view->has_repository)
		return "none";
	return view->repository != 0 ? "external" : "local";
}

static void add_usage(json_t **o, const Store__VolumeUsage *usage)
{
	if (usage->has_used_bytes)
		jsl_json_set(o, "used_bytes", jsl_json_integer(usage->used_bytes));
	if (usage->has_files)
		jsl_json_set(o, "files", jsl_json_integer(usage->files));
	if (usage->has_copy_bytes)
		jsl_json_set(o, "copy_bytes", jsl_json_integer(usage->copy_bytes));
	if (usage->discarded != 0)
		jsl_json_set(o, "discarded", jsl_render_time(usage->discarded));
	if (usage->replaced != 0)
		jsl_json_set(o, "replaced", jsl_render_time(usage->replaced));
	add_snapshots(o, usage);
}

json_t *jsl_render_volume(const Store__VolumeView *view)
{
	const Store__Volume *v = view->volume;
	json_t *o = json_object();

	jsl_json_set(&o, "name", jsl_json_text(v->name));
	jsl_json_set(
		&o, "id",
		json_sprintf("%016" PRIx64, view->is_old_copy ? v->generation : v->id));
	jsl_json_set(&o, "owner",
		     has_text(view->key_name) ? jsl_json_text(view->key_name)
					      : json_null());
	jsl_json_set(&o, "path", jsl_json_text(v->path));
	jsl_json_set(&o, "volume_mb", jsl_json_integer(v->size_mb));
	jsl_json_set(&o, "worker", jsl_json_integer(v->worker));
	jsl_json_set(&o, "created", jsl_render_time(v->created));
	jsl_json_set(&o, "state", jsl_json_text(state_of(view)));
	jsl_json_set(&o, "deployed", json_boolean(view->is_deployed));
	add_move(&o, v);
	if (view->usage == NULL)
		return o;
	add_usage(&o, view->usage);
	if (view->has_lister)
		jsl_json_set(&o, "repository", jsl_json_text(repository_of(view)));
	if (has_text(view->usage->problem) && v->move == NULL)
		jsl_json_set(&o, "problem", jsl_json_text(view->usage->problem));
	return o;
}

void jsl_render_volume_of_function(json_t **o, const Store__VolumeView *view)
{
	jsl_json_set(o, "volume", jsl_json_text(view->volume->path));
	jsl_json_set(o, "volume_mb", jsl_json_integer(view->volume->size_mb));
	jsl_json_set(o, "volume_status", jsl_render_volume(view));
}
