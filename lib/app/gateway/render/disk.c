/* SPDX-License-Identifier: BSD-2-Clause */
/* Replicated disks as JSON; see disk.h. */

#include "config.h"

#include <inttypes.h>

#include "app/gateway/render/disk.h"
#include "app/gateway/render/store.h"

static const char *state_of(const Store__DiskView *view)
{
	switch (view->disk->state) {
	case JSL_DISK_STATE(CREATING): return "creating";
	case JSL_DISK_STATE(DELETING): return "deleting";
	case JSL_DISK_STATE(UNADOPTED): return "unadopted";
	default: break;
	}
	if (view->problem != NULL)
		return "unavailable";
	if (view->disk->successor != 0)
		return "moving";
	return view->is_serving ? "ready" : "attaching";
}

static json_t *worker_or_null(uint64_t id)
{
	return id != 0 ? jsl_json_integer(id) : json_null();
}

static json_t *options_of(const Store__Disk *d)
{
	json_t *o = json_object();

	for (size_t i = 0; i < d->n_options; i++)
		jsl_json_set(&o, d->options[i]->name,
			     jsl_json_text(d->options[i]->value));
	return o;
}

json_t *jsl_render_disk(const Store__DiskView *view)
{
	const Store__Disk *d = view->disk;
	json_t *o = json_object();

	jsl_json_set(&o, "name", jsl_json_text(d->name));
	jsl_json_set(&o, "id", json_sprintf("%016" PRIx64, d->id));
	jsl_json_set(&o, "driver", jsl_json_text(d->driver));
	jsl_json_set(&o, "options", options_of(d));
	jsl_json_set(&o, "size_gb", jsl_json_integer(d->size_gb));
	if (d->target_gb > d->size_gb)
		jsl_json_set(&o, "target_gb", jsl_json_integer(d->target_gb));
	jsl_json_set(&o, "state", json_string(state_of(view)));
	jsl_json_set(&o, "worker", worker_or_null(d->owner));
	jsl_json_set(&o, "standby", worker_or_null(view->standby));
	jsl_json_set(&o, "epoch", jsl_json_integer(d->epoch));
	if (view->has_free_bytes)
		jsl_json_set(&o, "free_bytes", jsl_json_integer(view->free_bytes));
	jsl_json_set(&o, "volumes", jsl_json_texts(view->volumes, view->n_volumes));
	if (view->problem != NULL)
		jsl_json_set(&o, "problem", jsl_json_text(view->problem));
	if (view->warning != NULL)
		jsl_json_set(&o, "warning", jsl_json_text(view->warning));
	jsl_json_set(&o, "created", jsl_render_time(d->created));
	return o;
}
