/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The kinds of snapshots, their tags and their retention, and what the outcome of restic
 * means for a volume (V6). The tags stay in repositories, so they never change.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/util.h"

#define VERIFIED_PERCENT 5
#define OTHERS		 "other" /* the second tag of the kinds that share a retention */

enum kind { PERIODIC, RELEASE, MANUAL, REPLACED, MOVE, COMMAND, KINDS };

static const char *const kind_names[KINDS] = {"periodic", "release", "manual",
					      "replaced", "move",    "command"};

static const struct jsl_volume_task_opts upkeeps[JSL_CHORES] = {
	[JSL_CHORE_EXPIRE_PERIODIC] = {.tags = "periodic",
				       .keep_hourly = 24,
				       .keep_daily = 7,
				       .keep_weekly = 4},
	[JSL_CHORE_EXPIRE_RELEASES] = {.tags = "release", .keep_last = 5},
	[JSL_CHORE_EXPIRE_OTHERS] = {.tags = OTHERS, .keep_last = 5},
};

static enum jsl_chore expiry_of(enum kind kind)
{
	if (kind == PERIODIC)
		return JSL_CHORE_EXPIRE_PERIODIC;
	return kind == RELEASE ? JSL_CHORE_EXPIRE_RELEASES : JSL_CHORE_EXPIRE_OTHERS;
}

static enum kind kind_of_step(const struct peer_volume *v)
{
	if (v->step.source == JSL_ARBITER_REPLACED)
		return REPLACED;
	if (v->step.source != JSL_ARBITER_LIVE)
		return v->snapshots.origins[v->arbiter.state.dirs[v->step.source]]
				       .is_command
			       ? COMMAND
			       : RELEASE;
	if (v->step.is_periodic)
		return PERIODIC;
	return v->job.kind == VOLUME_JOB_DEPART ? MOVE : MANUAL;
}

/* ---- tasks ---- */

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
	return volume_repositories_start(&all->repositories, name, all->runner, complete,
					 ret_task);
}

/* The version that was last admitted, or 0 if the catalog no longer has it. */
static uint64_t served_version(const struct peer_volume *v)
{
	const Store__Endpoint *e =
		jsl_catalog_get(v->all->catalog, v->arbiter.state.served.number);

	return e != NULL && v->arbiter.state.history == v->all->history ? e->version : 0;
}

void volume__describe_backup(struct peer_volume *v, uint32_t dir,
			     struct jsl_volume_task_opts *opts,
			     char ret_tags[PEER_VOLUME_TEXT_MAX])
{
	enum kind kind = kind_of_step(v);
	bool is_live = v->step.source == JSL_ARBITER_LIVE;

	snprintf(ret_tags, PEER_VOLUME_TEXT_MAX,
		 "%s%s,function=%s,version=%" PRIu64 ",generation=%016" PRIx64,
		 kind_names[kind],
		 expiry_of(kind) == JSL_CHORE_EXPIRE_OTHERS ? "," OTHERS : "",
		 v->record->name,
		 is_live ? served_version(v) : v->snapshots.origins[dir].version,
		 v->record->generation);
	opts->tags = ret_tags;
	opts->time_ms = is_live ? v->step.data_ms : v->snapshots.origins[dir].time_ms;
	opts->digest = kind == PERIODIC ? v->snapshots.agenda.digest : 0;
	opts->is_urgent = v->step.is_for_job && v->job.kind == VOLUME_JOB_DEPART;
}

void volume__parse_tags(const char *tags, Store__VolumeSnapshot *snapshot)
{
	for (size_t len; *tags != '\0'; tags += len + (tags[len] == ',')) {
		len = strcspn(tags, ",");
		for (size_t i = 0; i < KINDS; i++)
			if (len == strlen(kind_names[i]) &&
			    memcmp(tags, kind_names[i], len) == 0)
				snapshot->kind = (char *)kind_names[i];
		if (strncmp(tags, "version=", strlen("version=")) == 0)
			JSL_STORE_SET(snapshot, version,
				      strtoull(strchr(tags, '=') + 1, NULL, 10));
		if (strncmp(tags, "generation=", strlen("generation=")) == 0)
			JSL_STORE_SET(snapshot, generation,
				      strtoull(strchr(tags, '=') + 1, NULL, 16));
	}
}

struct jsl_volume_task_opts volume__upkeep_opts(const struct peer_volume *v,
						enum jsl_chore chore)
{
	struct jsl_volume_task_opts opts = upkeeps[chore];

	opts.kind = chore == JSL_CHORE_VERIFY ? JSL_VOLUME_VERIFY : JSL_VOLUME_EXPIRE;
	opts.read_percent = v->snapshots.agenda.is_suspect ? 100 : VERIFIED_PERCENT;
	return opts;
}

/* ---- outcomes ---- */

void volume__note_unsaved(struct peer_volume *v, const struct jsl_arbiter_action *save)
{
	struct volume_snapshots *s = &v->snapshots;
	uint32_t dir =
		save->state
			.dirs[save->change == JSL_ARBITER_SWITCHED ? JSL_ARBITER_REPLACED
								   : JSL_ARBITER_SPARE];

	if (save->change == JSL_ARBITER_ARMED || save->change == JSL_ARBITER_SWITCHED) {
		s->origins[dir].time_ms = volume_now_ms();
		s->origins[dir].version = served_version(v);
		s->origins[dir].is_command =
			(v->arbiter.trial & JSL_ARBITER_COMMAND) != 0;
	}
	if (save->change == JSL_ARBITER_SWITCHED) {
		s->has_exported_replaced = false;
		jsl_agenda_invalidate(&s->agenda, volume_now_ms());
	}
	if (save->change == JSL_ARBITER_GIVEN_UP)
		volume__note(v,
			     "the data from before the last release or command gets no "
			     "snapshot, "
			     "because its directory is needed before the upload is done");
}

static void set_fault(struct peer_volume *v, enum volume_fault fault, bool has_failed,
		      const char *what, const char *cause)
{
	char *text = v->snapshots.faults[fault];

	if (!has_failed) {
		text[0] = '\0';
		return;
	}
	snprintf(text, sizeof(v->snapshots.faults[fault]), "%s: %.*s", what,
		 (int)sizeof(v->task.message), cause);
	volume__note(v, "%s", text);
}

void volume__end_snapshot(struct peer_volume *v, bool has_succeeded)
{
	struct volume_snapshots *s = &v->snapshots;
	const struct volume_task *t = &v->task;

	set_fault(v, VOLUME_FAULT_SNAPSHOT, !has_succeeded,
		  "the last snapshot has failed", t->message);
	volume__mark_dirty(v);
	if (!has_succeeded) {
		jsl_agenda_failed(&s->agenda, volume_now_ms(),
				  t->err == -ENOSPC && t->order.kind == JSL_ARBITER_READ);
		return;
	}
	if (v->step.source == JSL_ARBITER_LIVE)
		jsl_agenda_saved(&s->agenda, v->step.data_ms, t->digest,
				 v->step.had_writer);
	if (t->snapshot[0] == '\0')
		return;
	jsl_agenda_added(&s->agenda, volume_now_ms(), expiry_of(kind_of_step(v)));
	if (v->step.source == JSL_ARBITER_LIVE) {
		snprintf(s->last_id, sizeof(s->last_id), "%s", t->snapshot);
		s->last_ms = v->step.data_ms;
	}
	if (kind_of_step(v) != PERIODIC)
		volume__note(v, "the snapshot %s (%s) is stored", t->snapshot,
			     kind_names[kind_of_step(v)]);
}

/* The lock of another host expires within half an hour, and the chore is repeated. */
void volume__end_upkeep(struct peer_volume *v, const struct jsl_volume_result *result)
{
	struct jsl_agenda *agenda = &v->snapshots.agenda;
	const char *cause = result->message;
	bool has_failed = result->err != 0;
	enum jsl_chore chore = v->step.chore;

	jsl_agenda_done(agenda, volume_now_ms(), chore, !has_failed);
	volume__mark_dirty(v);
	if (result->err == -EBUSY || chore == JSL_CHORE_PRUNE)
		return;
	if (chore != JSL_CHORE_VERIFY) {
		set_fault(v, VOLUME_FAULT_EXPIRE, has_failed,
			  "old snapshots cannot be deleted", cause);
	} else if (result->err != -EBADMSG) {
		set_fault(v, VOLUME_FAULT_VERIFY, has_failed,
			  "the repository cannot be verified", cause);
	} else {
		jsl_agenda_damaged(agenda);
		set_fault(v, VOLUME_FAULT_VERIFY, has_failed,
			  "the repository is damaged, and new snapshots may be too; "
			  "repair it or move it away, and take a snapshot",
			  cause);
	}
}
