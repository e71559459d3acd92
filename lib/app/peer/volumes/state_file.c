/* SPDX-License-Identifier: BSD-2-Clause */
/* Converts between a volume and the message of its state file (proto/volume.proto). */

#include "config.h"

#include <string.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"
#include "base/util.h"

/* The default repositories belong to a worker, so each owner of a disk has other ones. */
static uint64_t repository_of(const struct peer_volumes *all)
{
	if (all->repositories->hash != 0 || !volumes_are_replicated(all))
		return all->repositories->hash;
	return all->owner->self->id << 1; /* the hashes are odd */
}

/* ---- writing ---- */

/* The memory that the message borrows. */
struct parts {
	Volume__Origin origins[JSL_ARBITER_ROLES], *list[JSL_ARBITER_ROLES];
	Store__VolumeSnapshot last;
	char last_id[JSL_SNAPSHOT_ID_MIN + 1];
	uint32_t held_ids[JSL_RETENTION_UNDOS];
	uint64_t held_times[JSL_RETENTION_UNDOS];
};

static void encode_origins(const struct peer_volume *v, Volume__File *file,
			   struct parts *parts)
{
	for (size_t dir = 0; dir < JSL_ARBITER_ROLES; dir++) {
		const struct jsl_origin *origin = &v->planner.inventory.dirs[dir];
		Volume__Origin *o = parts->list[dir] = &parts->origins[dir];

		volume__origin__init(o);
		o->time = origin->time_ms;
		o->version = origin->version;
		JSL_STORE_SET(o, is_command, v->state.causes[dir] == JSL_STEP_COMMAND);
		JSL_STORE_SET(o, cause, v->state.causes[dir]);
		JSL_STORE_SET(o, twin_digest, origin->twin.digest);
		JSL_STORE_SET(o, twin_id, origin->twin.id);
	}
	file->origins = parts->list;
	file->n_origins = JSL_ARBITER_ROLES;
}

static void encode_inventory(const struct jsl_inventory *inv, Volume__File *file,
			     struct parts *parts)
{
	store__volume_snapshot__init(&parts->last);
	parts->last.id = volume__snapshot_text(inv->last_id, parts->last_id);
	parts->last.time = inv->last_ms;
	file->last_snapshot = parts->last.id != NULL ? &parts->last : NULL;
	JSL_STORE_SET(file, periodic_id, inv->periodic_id);
	JSL_STORE_SET(file, previous_id, inv->previous_id);
	JSL_STORE_SET(file, witness_id, inv->witness_id);
	JSL_STORE_SET(file, is_lost, inv->is_lost);
	JSL_STORE_SET(file, lineage, inv->lineage_ms);
	JSL_STORE_SET(file, undo_cause, inv->undo.cause);
	JSL_STORE_SET(file, undo_time, inv->undo.time_ms);
	JSL_STORE_SET(file, undo_id, inv->undo.id);
	for (size_t i = 0; i < inv->holds.n; i++) {
		parts->held_ids[i] = inv->holds.of[i].id;
		parts->held_times[i] = inv->holds.of[i].time_ms;
	}
	file->held_ids = parts->held_ids;
	file->held_times = parts->held_times;
	file->n_held_ids = file->n_held_times = inv->holds.n;
}

struct jsl_blob *volume__encode(struct peer_volume *v)
{
	const struct jsl_agenda *agenda = &v->planner.agenda;
	Volume__File file = VOLUME__FILE__INIT;
	struct parts parts;

	encode_origins(v, &file, &parts);
	encode_inventory(&v->planner.inventory, &file, &parts);
	file.snapshot_due = agenda->due_ms;
	JSL_STORE_SET(&file, extra_due, agenda->extra_ms);
	file.verified = agenda->verified_ms;
	file.digest = agenda->digest;
	file.repository = repository_of(v->all);
	file.has_is_running = file.is_running = v->is_running;
	file.unsaved = v->state.unsaved;
	file.record = v->record;
	file.dirs = v->state.dirs;
	file.n_dirs = JSL_ARBITER_ROLES;
	file.has_undo = v->state.has_undo;
	JSL_STORE_SET(&file, is_halted, v->state.is_halted);
	JSL_STORE_SET(&file, is_used, v->state.is_used);
	JSL_STORE_SET(&file, precious, v->state.precious);
	file.history = v->state.history;
	file.served_number = v->state.served.number;
	file.served_revision = v->state.served.revision;
	file.discarded = v->discarded_ms;
	file.replaced = v->replaced_ms;
	return volume_file_encode(&file);
}

/* ---- reading ---- */

static enum jsl_step_kind kind_of(uint32_t cause)
{
	return cause <= JSL_STEP_RESTORE ? (enum jsl_step_kind)cause : JSL_STEP_NONE;
}

/*
 * A file of 0.5 has causes only for the mirrors. The last good data of a halt is the
 * later copy from before a release, or without snapshots the replaced directory.
 */
static void migrate(const Volume__File *file, struct jsl_arbiter_state *state)
{
	static const enum jsl_arbiter_role mirrors[] = {JSL_ARBITER_KEPT,
							JSL_ARBITER_SPARE};

	if (state->is_halted && file->replaced != 0 && file->last_snapshot == NULL &&
	    state->unsaved == 0) {
		state->precious = 1u << state->dirs[JSL_ARBITER_REPLACED];
		state->causes[state->dirs[JSL_ARBITER_REPLACED]] = JSL_STEP_RELEASE;
	}
	for (size_t i = 0; i < JSL_COUNT(mirrors); i++) {
		uint32_t dir = state->dirs[mirrors[i]];
		bool is_command = file->origins[dir]->is_command;

		state->causes[dir] = is_command ? JSL_STEP_COMMAND : JSL_STEP_RELEASE;
		if (state->is_halted && !is_command &&
		    jsl_arbiter_is_unsaved(state, mirrors[i]))
			state->precious = 1u << dir;
	}
}

struct jsl_arbiter_state volume__state_of(const Volume__File *file)
{
	struct jsl_arbiter_state state = {
		.has_undo = file->has_undo,
		.is_halted = file->is_halted,
		.is_used = file->is_used || file->served_number != 0,
		.unsaved = file->unsaved,
		.precious = file->precious,
		.history = file->history,
		.served = {file->served_number, file->served_revision}};

	memcpy(state.dirs, file->dirs, sizeof(state.dirs));
	for (size_t dir = 0; dir < JSL_ARBITER_ROLES; dir++)
		state.causes[dir] = kind_of(file->origins[dir]->cause);
	if (!file->has_precious)
		migrate(file, &state);
	return state;
}

void volume__decode_inventory(struct jsl_inventory *inv, const Volume__File *file)
{
	*inv = (struct jsl_inventory){
		.undo = {kind_of(file->undo_cause), file->undo_time, file->undo_id},
		.periodic_id = file->periodic_id,
		.previous_id = file->previous_id,
		.witness_id = file->witness_id,
		.is_lost = file->is_lost,
		.lineage_ms = file->lineage};
	for (size_t dir = 0; dir < JSL_ARBITER_ROLES; dir++) {
		const Volume__Origin *o = file->origins[dir];

		inv->dirs[dir] = (struct jsl_origin){
			o->time, o->version, {o->twin_digest, o->twin_id}};
	}
	if (file->last_snapshot != NULL) {
		inv->last_id = volume__snapshot_id(file->last_snapshot->id);
		inv->last_ms = file->last_snapshot->time;
	}
	for (size_t i = 0; i < file->n_held_ids && i < file->n_held_times; i++)
		jsl_retention_hold(&inv->holds, file->held_times[i], file->held_ids[i]);
}

void volume__decode(struct peer_volume *v, Volume__File *file)
{
	struct jsl_planner *p = &v->planner;

	v->record = jsl_steal(&file->record);
	v->writer.saved_generation = v->record->generation;
	v->writer.saved_is_arriving = volume_is_arriving(v);
	v->is_running = v->resumes = file->is_running;
	v->discarded_ms = file->discarded;
	v->replaced_ms = file->replaced;
	p->agenda.due_ms = file->snapshot_due;
	p->agenda.extra_ms = file->extra_due;
	p->agenda.verified_ms = file->verified;
	p->agenda.digest = file->digest;
	volume__decode_inventory(&p->inventory, file);
	jsl_planner_loaded(p, volume_now_ms(), file->repository == repository_of(v->all));
}
