/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tags of snapshots, and what users are told about the steps in a repository (V6).
 * The tags stay in repositories, so they never change.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/peer/volumes/volumes_int.h"

#define EXTRA  "extra"
#define OF_0_5 "other" /* the kinds that shared a retention there */

static const char *const kind_names[JSL_KINDS] = {
	[JSL_KIND_PERIODIC] = "periodic", [JSL_KIND_RELEASE] = "release",
	[JSL_KIND_MANUAL] = "manual",	  [JSL_KIND_REPLACED] = "replaced",
	[JSL_KIND_MOVE] = "move",	  [JSL_KIND_COMMAND] = "command"};

int volumes__start_restic(struct peer_volumes *all, uint64_t id,
			  const struct jsl_volume_task_opts *opts,
			  struct jsl_volume_task **ret_task)
{
	struct jsl_volume_task_opts complete = *opts;
	char name[2 * sizeof(id) + 1];

	snprintf(name, sizeof(name), "%016" PRIx64, id);
	if (opts->kind == JSL_VOLUME_BACKUP)
		complete.reserve_bytes = all->repository_reserve_bytes;
	if (opts->dir == NULL)
		complete.lock_fd = -1;
	return volume_repositories_start(all->repositories, name, all->runner, complete,
					 ret_task);
}

/* ---- ids and tags ---- */

uint32_t volume__snapshot_id(const char *text)
{
	char digits[JSL_SNAPSHOT_ID_MIN + 1];

	snprintf(digits, sizeof(digits), "%.*s", JSL_SNAPSHOT_ID_MIN, text);
	return jsl_is_snapshot_id(digits) ? (uint32_t)strtoul(digits, NULL, 16) : 0;
}

char *volume__snapshot_text(uint32_t id, char ret_text[JSL_SNAPSHOT_ID_MIN + 1])
{
	snprintf(ret_text, JSL_SNAPSHOT_ID_MIN + 1, "%08" PRIx32, id);
	return id != 0 ? ret_text : NULL;
}

const char *volume__tags(const struct peer_volume *v, char ret_tags[PEER_VOLUME_TEXT_MAX])
{
	const struct jsl_step *step = &v->planner.step;
	uint64_t lineage_ms = v->planner.inventory.lineage_ms;
	int len = snprintf(ret_tags, PEER_VOLUME_TEXT_MAX,
			   "%s%s,function=%s,version=%" PRIu64 ",generation=%016" PRIx64,
			   kind_names[step->makes], step->is_extra ? "," EXTRA : "",
			   v->record->name, step->version, v->record->generation);

	if (lineage_ms != 0 && len < PEER_VOLUME_TEXT_MAX)
		snprintf(ret_tags + len, (size_t)(PEER_VOLUME_TEXT_MAX - len),
			 ",lineage=%" PRIu64, lineage_ms);
	return ret_tags;
}

/* Returns what follows @name in its tag, or NULL. A name with a value ends in '='. */
static const char *find_tag(const char *tags, const char *name)
{
	size_t name_len = strlen(name);

	for (size_t len; *tags != '\0'; tags += len + (tags[len] == ',')) {
		len = strcspn(tags, ",");
		if (strncmp(tags, name, name_len) == 0 &&
		    (len == name_len || name[name_len - 1] == '='))
			return tags + name_len;
	}
	return NULL;
}

/* 0.5 kept its last five undos without a time limit, so those never expire. */
struct jsl_retention_entry volume__read_tags(const struct jsl_volume_snapshot *found,
					     Store__VolumeSnapshot *snapshot)
{
	const char *version = find_tag(found->tags, "version=");
	const char *generation = find_tag(found->tags, "generation=");
	const char *lineage = find_tag(found->tags, "lineage=");
	struct jsl_retention_entry e = {
		.id = volume__snapshot_id(found->id),
		.is_extra = find_tag(found->tags, EXTRA) != NULL,
		.time_ms = found->time_ms,
		.bytes = found->bytes,
		.lineage_ms = lineage != NULL ? strtoull(lineage, NULL, 10) : 0};

	for (enum jsl_retention_kind kind = JSL_KIND_PERIODIC; kind < JSL_KINDS; kind++)
		if (find_tag(found->tags, kind_names[kind]) != NULL)
			e.kind = kind;
	store__volume_snapshot__init(snapshot);
	snapshot->id = (char *)found->id;
	snapshot->time = found->time_ms;
	snapshot->kind = (char *)kind_names[e.kind];
	JSL_STORE_SET(snapshot, bytes, found->bytes);
	if (version != NULL)
		JSL_STORE_SET(snapshot, version, strtoull(version, NULL, 10));
	if (generation != NULL)
		JSL_STORE_SET(snapshot, generation, strtoull(generation, NULL, 16));
	if (generation == NULL ||
	    (find_tag(found->tags, OF_0_5) != NULL &&
	     (e.kind == JSL_KIND_REPLACED || e.kind == JSL_KIND_COMMAND)))
		e.kind = JSL_KIND_FOREIGN;
	return e;
}

/* ---- outcomes ---- */

static void set_fault(struct peer_volume *v, enum volume_fault fault, bool has_failed,
		      const char *what, const char *cause)
{
	char *text = v->faults[fault];

	if (!has_failed) {
		text[0] = '\0';
		return;
	}
	snprintf(text, sizeof(v->faults[fault]), "%s: %.*s", what,
		 (int)sizeof(v->task.message), cause);
	volume__note(v, "%s", text);
}

static void end_snapshot(struct peer_volume *v, const struct jsl_step *step)
{
	if (step->outcome == JSL_PLANNER_LOST)
		return;
	if (step->outcome == JSL_PLANNER_DONE)
		v->source_disk = 0;
	set_fault(v, VOLUME_FAULT_SNAPSHOT, step->outcome != JSL_PLANNER_DONE,
		  "the last snapshot has failed",
		  step->outcome == JSL_PLANNER_NO_ROOM ? VOLUME_NO_ROOM
						       : v->task.message);
	if (step->is_new && step->makes != JSL_KIND_PERIODIC)
		volume__note(v, "the snapshot %08" PRIx32 " (%s) is stored", step->id,
			     kind_names[step->makes]);
}

/* A lock that another host has left expires within half an hour, so one is no fault. */
static void end_upkeep(struct peer_volume *v, const struct jsl_step *step)
{
	const char *cause = v->step.message;
	bool has_failed = step->err != 0;

	if (step->kind == JSL_STEP_PRUNE || step->ends_request)
		return;
	v->n_locked = step->err == -EBUSY ? v->n_locked + 1 : 0;
	if (v->n_locked == 1)
		return;
	if (step->kind == JSL_STEP_EXPIRE)
		set_fault(v, VOLUME_FAULT_EXPIRE, has_failed,
			  "old snapshots cannot be deleted", cause);
	else if (step->err != -EBADMSG)
		set_fault(v, VOLUME_FAULT_VERIFY, has_failed,
			  "the repository cannot be verified", cause);
	else
		set_fault(v, VOLUME_FAULT_VERIFY, has_failed,
			  "the repository is damaged, and new snapshots may be too; "
			  "repair it or move it away, and take a snapshot",
			  cause);
}

/* The move may have killed a restic of the source, which has then left its lock. */
static void note_arrival(struct peer_volume *v)
{
	uint64_t source = v->record->worker;

	v->source_disk = v->move.source_disk;
	volume__note(v, "the volume has been copied from worker %" PRIu64, source);
	if (v->move.leaves_snapshots)
		volume__note(v,
			     "its earlier snapshots stay in the repository of worker "
			     "%" PRIu64 "; to restore one, first move the volume back",
			     source);
}

static void end_switch(struct peer_volume *v, const struct jsl_step *step)
{
	if (step->kind == JSL_STEP_IMPORT && v->request.is_of_move)
		note_arrival(v);
	else if (step->kind == JSL_STEP_IMPORT)
		volume__note(v, "an import has replaced the data of the volume");
	else
		volume__note(v, "the volume has the data of the snapshot %.*s",
			     JSL_SNAPSHOT_ID_MIN, v->request.snapshot);
	v->all->callbacks->on_reopen(v->all->arg, v->planner.view.arbiter.newest.number);
}

static void review_loss(struct peer_volume *v)
{
	const struct jsl_inventory *inv = &v->planner.inventory;
	char remedy[PEER_VOLUME_TEXT_MAX / 2];

	if (inv->is_lost == (v->faults[VOLUME_FAULT_LOSS][0] != '\0'))
		return;
	snprintf(remedy, sizeof(remedy),
		 "check that its disk is mounted; if they are gone for good, an "
		 "administrator ends this warning with `jsl-client volume %s forget "
		 "%08" PRIx32 "`",
		 v->record->name, inv->witness_id);
	set_fault(v, VOLUME_FAULT_LOSS, inv->is_lost,
		  "the repository has lost its earlier snapshots", remedy);
}

void volume__end_step(struct peer_volume *v, const struct jsl_step *step)
{
	review_loss(v);
	if (step->outcome == JSL_PLANNER_CANCELLED)
		return;
	if (step->kind == JSL_STEP_SNAPSHOT)
		end_snapshot(v, step);
	else if (jsl_step_is_upkeep(step->kind))
		end_upkeep(v, step);
	else if (jsl_step_replaces(step->kind) && step->outcome == JSL_PLANNER_DONE)
		end_switch(v, step);
}
