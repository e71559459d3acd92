/* SPDX-License-Identifier: BSD-2-Clause */
/* The tasks of a volume that need only its repository (V6). */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"

#define VERIFIED_PERCENT 5

static void on_snapshot(void *arg, const struct jsl_volume_snapshot *found)
{
	struct volume_step *step = &((struct peer_volume *)arg)->step;
	Store__VolumeSnapshot unused;

	step->listed[step->n_listed++] = volume__read_tags(found, &unused);
}

static void on_end(void *arg, const struct jsl_volume_result *result)
{
	struct peer_volume *v = arg;
	jsl_autofree struct jsl_retention_entry *listed = jsl_steal(&v->step.listed);

	snprintf(v->step.message, sizeof(v->step.message), "%s", result->message);
	if (listed != NULL && (result->err == 0 || result->err == -ENOENT))
		jsl_planner_listed(&v->planner, volume_now_ms(), listed,
				   v->step.n_listed);
	else
		jsl_planner_upkeep_ended(&v->planner, result->err);
	jsl_volume_task_free(jsl_steal(&v->step.upkeep));
	volumes__wake(v->all);
}

void volume__start_upkeep(struct peer_volume *v, enum jsl_planner_action_kind kind)
{
	struct jsl_volume_task_opts opts = {
		.kind = JSL_VOLUME_EXPIRE, .arg = v, .on_end = on_end};
	char ids[JSL_PLANNER_FORGET_MAX][JSL_SNAPSHOT_ID_MIN + 1];
	const struct jsl_planner *p = &v->planner;
	int r = 0;

	if (kind == JSL_PLANNER_LIST) {
		opts.kind = JSL_VOLUME_LIST;
		opts.on_snapshot = on_snapshot;
		v->step.listed =
			calloc(JSL_VOLUME_SNAPSHOTS_MAX, sizeof(*v->step.listed));
		r = v->step.listed != NULL ? 0 : -ENOMEM;
	} else if (kind == JSL_PLANNER_VERIFY) {
		opts.kind = JSL_VOLUME_VERIFY;
		opts.read_percent = p->agenda.is_suspect ? 100 : VERIFIED_PERCENT;
	} else if (kind == JSL_PLANNER_FORGET) {
		for (size_t i = 0; i < p->n_doomed; i++) {
			(void)volume__snapshot_text(p->doomed[i], ids[i]);
			ids[i][JSL_SNAPSHOT_ID_MIN] = i + 1 < p->n_doomed ? ',' : '\0';
		}
		opts.forget = (const char *)ids;
	}
	if (r == 0)
		r = volumes__start_restic(v->all, v->id, &opts, &v->step.upkeep);
	if (r < 0)
		on_end(v, &(struct jsl_volume_result){
				  .err = r == -ENOENT ? -EIO : r,
				  .message = volume_repositories_strerror(r)});
}
