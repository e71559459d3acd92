/* SPDX-License-Identifier: BSD-2-Clause */
/* The volumes' report to the leader, their problems and their metrics. */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>

#include <event2/buffer.h>

#include "app/daemon/metrics.h"
#include "app/peer/volumes/volumes_int.h"
#include "app/store/model/problems.h"
#include "base/cleanup.h"

#define WARNING_PERCENT 80

static bool is_shown(const struct peer_volume *v)
{
	return v->exists && v->record != NULL;
}

static uint64_t copy_bytes(const struct peer_volume *v)
{
	uint64_t bytes = 0;

	for (uint32_t dir = 0; dir < JSL_ARBITER_ROLES; dir++)
		bytes += dir != volume_live_dir(v) ? v->sizes[dir].bytes : 0;
	return bytes;
}

/* ---- the report (V1) ---- */

static void describe(const struct peer_volume *v, Store__VolumeUsage *u)
{
	static const char *const activities[] = {[JSL_ARBITER_RELEASE] = "releasing",
						 [JSL_ARBITER_EXPORT] = "exporting",
						 [JSL_ARBITER_IMPORT] = "importing"};
	const struct volume_size *live = &v->sizes[volume_live_dir(v)];

	store__volume_usage__init(u);
	u->id = v->id;
	u->generation = v->record->generation;
	u->name = v->record->name;
	u->owner = v->record->owner;
	u->path = v->record->path;
	u->size_mb = v->record->size_mb;
	if (live->is_known) {
		JSL_STORE_SET(u, used_bytes, volume__used_bytes(v));
		JSL_STORE_SET(u, files, live->files);
		JSL_STORE_SET(u, copy_bytes, copy_bytes(v));
	}
	if (v->discarded_ms != 0)
		JSL_STORE_SET(u, discarded, v->discarded_ms);
	if (v->replaced_ms != 0)
		JSL_STORE_SET(u, replaced, v->replaced_ms);
	JSL_STORE_SET(u, is_releasing, v->arbiter.state.has_undo);
	u->activity = (char *)activities[v->arbiter.operation];
	u->problem = v->obstacle[0] != '\0' ? (char *)v->obstacle : NULL;
}

/* Without memory, the next run of the timer reports. */
void volumes__report(struct peer_volumes *all)
{
	jsl_autofree Store__VolumeUsage *usages =
		calloc(all->by_id.n + 1, sizeof(*usages));
	jsl_autofree Store__VolumeUsage **list = calloc(all->by_id.n + 1, sizeof(void *));
	Store__DiskReport report = STORE__DISK_REPORT__INIT, *copy;

	if (usages == NULL || list == NULL)
		return;
	report.disk = all->disk.id;
	report.free_bytes = volumes__free_bytes(all) / VOLUME_MB * VOLUME_MB;
	report.of = list;
	for (size_t i = 0; i < all->by_id.n; i++) {
		if (!is_shown(jsl_order_at(&all->by_id, i)))
			continue;
		describe(jsl_order_at(&all->by_id, i), &usages[i]);
		list[report.n_of++] = &usages[i];
	}
	copy = jsl_store_copy(&report.base);
	if (copy != NULL)
		jsl_store_set_disk(all->store, copy);
}

/* ---- problems (W18) ---- */

static bool is_nearly_full(const struct peer_volume *v, char *text, size_t size)
{
	uint64_t limit_bytes = volume__limit_bytes(v);

	if (volume__used_bytes(v) > limit_bytes / 100 * WARNING_PERCENT)
		snprintf(text, size,
			 "has used more than %d %% of its volume of %" PRIu64
			 " MB, and will be stopped when the volume is full; enlarge it "
			 "with `jsl-client volume %s resize MB`",
			 WARNING_PERCENT, limit_bytes / VOLUME_MB, v->record->name);
	else if (volumes__free_bytes(v->all) == 0)
		snprintf(text, size,
			 "will be stopped if it keeps writing to its volume, because the "
			 "disk of worker %" PRIu64 " has less than %" PRIu64
			 " MB free; free some space there",
			 v->record->worker, v->all->reserve_bytes / VOLUME_MB);
	else
		return false;
	return true;
}

bool peer_volumes_problem(const struct peer_volumes *all, const Store__Volume *volume,
			  struct peer_volume_problem *ret_problem)
{
	const struct peer_volume *v =
		all != NULL ? jsl_order_get(&all->by_id, volume->id) : NULL;
	struct peer_volume_problem *p = ret_problem;

	p->code = JSL_FUNCTION_PROBLEM(VOLUME_UNAVAILABLE);
	p->prevents_starts = true;
	if (v == NULL || v->record == NULL) {
		snprintf(p->text, sizeof(p->text),
			 "cannot start, because the directory %016" PRIx64
			 " of its volume is missing on worker %" PRIu64
			 "; put it back into volumes { dir }, and restart the worker",
			 volume->id, volume->worker);
		return true;
	}
	if (v->is_full || v->obstacle[0] == '\0')
		p->code = JSL_FUNCTION_PROBLEM(VOLUME_FULL);
	p->prevents_starts = v->obstacle[0] != '\0';
	if (!p->prevents_starts)
		return is_nearly_full(v, p->text, sizeof(p->text));
	snprintf(p->text, sizeof(p->text), "cannot start, because %.400s", v->obstacle);
	return true;
}

/* ---- metrics ---- */

static void put_gauge(struct evbuffer *out, const char *name, const char *help,
		      const struct peer_volumes *all,
		      uint64_t (*value)(const struct peer_volume *v))
{
	jsl_metrics_describe(out, name, help, "gauge");
	for (size_t i = 0; i < all->by_id.n; i++) {
		const struct peer_volume *v = jsl_order_at(&all->by_id, i);

		if (is_shown(v))
			evbuffer_add_printf(out,
					    "jsl_%s{function=\"%s\",volume=\"%016" PRIx64
					    "\"} %" PRIu64 "\n",
					    name, v->record->name, v->id, value(v));
	}
}

void peer_volumes_metrics(const struct peer_volumes *all, struct evbuffer *out)
{
	jsl_metrics_gauge(out, "volume_disk_free_bytes",
			  "Free space for volumes, without the reserve",
			  volumes__free_bytes(all));
	put_gauge(out, "volume_used_bytes", "Data on a volume", all, volume__used_bytes);
	put_gauge(out, "volume_size_bytes", "Size of a volume", all, volume__limit_bytes);
	put_gauge(out, "volume_copy_bytes", "Disk space of the copies of a volume", all,
		  copy_bytes);
}
