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
	if (usage == NULL)
		return "unavailable";
	if (has_text(usage->activity))
		return usage->activity;
	if (has_text(usage->problem))
		return "unavailable";
	return usage->is_releasing ? "releasing" : "ready";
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
	if (has_text(usage->problem))
		jsl_json_set(o, "problem", jsl_json_text(usage->problem));
}

json_t *jsl_render_volume(const Store__VolumeView *view)
{
	const Store__Volume *v = view->volume;
	json_t *o = json_object();

	jsl_json_set(&o, "name", jsl_json_text(v->name));
	jsl_json_set(&o, "id", json_sprintf("%016" PRIx64, v->id));
	jsl_json_set(&o, "owner",
		     has_text(view->key_name) ? jsl_json_text(view->key_name)
					      : json_null());
	jsl_json_set(&o, "path", jsl_json_text(v->path));
	jsl_json_set(&o, "volume_mb", jsl_json_integer(v->size_mb));
	jsl_json_set(&o, "worker", jsl_json_integer(v->worker));
	jsl_json_set(&o, "created", jsl_render_time(v->created));
	jsl_json_set(&o, "state", jsl_json_text(state_of(view)));
	jsl_json_set(&o, "deployed", json_boolean(view->is_deployed));
	if (view->usage != NULL)
		add_usage(&o, view->usage);
	return o;
}

void jsl_render_volume_of_function(json_t **o, const Store__VolumeView *view)
{
	jsl_json_set(o, "volume", jsl_json_text(view->volume->path));
	jsl_json_set(o, "volume_mb", jsl_json_integer(view->volume->size_mb));
	jsl_json_set(o, "volume_status", jsl_render_volume(view));
}
