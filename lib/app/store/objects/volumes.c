/* SPDX-License-Identifier: BSD-2-Clause */
/* The records of volumes as stored objects; see volumes.h. */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/settings.h"
#include "app/store/objects/api_keys.h"
#include "app/store/objects/changes.h"
#include "app/store/objects/moves.h"
#include "app/store/objects/settings.h"
#include "app/store/objects/volumes.h"
#include "app/store/state/disks.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

static_assert(JSL_STATE_VOLUME_COST >= 5 * JSL_STORE_TEXT_MAX, "it covers all texts");

/* ---- lifecycle ---- */

/* Takes @v, also on an error. Its owner exists. NULL: memory was short. */
static int add_record(struct jsl_state *st, Store__Volume *v)
{
	struct jsl_state_owner *owner;

	if (v == NULL || jsl_order_add(&st->volumes, v->id, v) < 0) {
		jsl_store_release(v);
		return -ENOMEM;
	}
	owner = jsl_order_get(&st->owners, v->owner);
	owner->n_volumes++;
	owner->function_bytes += JSL_STATE_VOLUME_COST;
	st->catalog_bytes += JSL_STATE_VOLUME_COST;
	if (!jsl_volume_is_attached(v))
		return 0;
	return jsl_order_add(&st->attached, jsl_state_name_key(st, v->name), v);
}

static void drop_record(struct jsl_state *st, Store__Volume *v)
{
	struct jsl_state_owner *owner = jsl_order_get(&st->owners, v->owner);

	jsl_order_remove(&st->volumes, v->id, v);
	jsl_order_remove(&st->attached, jsl_state_name_key(st, v->name), v);
	jsl_store_release(v);
	st->catalog_bytes -= JSL_STATE_VOLUME_COST;
	owner->function_bytes -= JSL_STATE_VOLUME_COST;
	owner->n_volumes--;
	jsl_state_collect_owner(st, owner);
}

static void note_change(const struct jsl_state *st, const Store__Volume *v,
			struct jsl_state_effect *e)
{
	e->has_disk = true;
	e->has_other_disks |= v->move != NULL || v->n_obsolete > 0;
	e->disk = v->disk;
	e->volume = v->id;
	if (jsl_volume_is_attached(v) && e->n_touched == 0)
		jsl_changes_touch(st, v->name, e);
}

/* The old record goes last, because it keeps a deleted API key in the state. */
int jsl_volumes_replace(struct jsl_state *st, const Store__Volume *next,
			struct jsl_state_effect *e)
{
	Store__Volume *old = jsl_state_volume(st, next->id);
	int r = add_record(st, jsl_store_copy(&next->base));

	e->has_other_disks = old->move != NULL || old->disk != next->disk;
	note_change(st, next, e);
	drop_record(st, old);
	return r;
}

/* ---- deployments ---- */

bool jsl_volumes_predict(const struct jsl_state *st, const Store__Command *c,
			 uint64_t pending, Store__Volume *ret_next)
{
	static const Store__Settings unnamed = STORE__SETTINGS__INIT;
	static const Store__Volume blank = STORE__VOLUME__INIT;
	const Store__Settings *by = c->settings != NULL ? c->settings : &unnamed;
	const Store__Volume *attached = jsl_state_volume_of(st, c->name);
	const Store__Volume *own = jsl_state_volume(st, pending);
	const Store__Disk *disk = by->volume_disk != NULL
					  ? jsl_state_disk_named(st, by->volume_disk)
					  : NULL;

	if (attached == NULL && by->volume == NULL)
		return false;
	if (attached != NULL)
		*ret_next = *attached;
	else
		*ret_next = own != NULL && jsl_volume_is_pending(own) ? *own : blank;
	if (ret_next->id == 0 && disk != NULL)
		ret_next->disk = disk->id;
	ret_next->name = c->name;
	ret_next->owner = jsl_changes_owner_after(st, c);
	if (by->volume != NULL)
		ret_next->path = by->volume;
	if (by->has_volume_mb || attached == NULL)
		ret_next->size_mb = by->volume_mb;
	JSL_STORE_SET(ret_next, was_deployed, true);
	ret_next->has_password_hash = false; /* it returns to the settings */
	return true;
}

bool jsl_volumes_remounts(const struct jsl_state *st, const Store__Settings *by)
{
	const Store__Volume *v;

	if (by == NULL || by->volume == NULL)
		return false;
	v = jsl_state_volume_of(st, by->name);
	return v == NULL || strcmp(v->path, by->volume) != 0;
}

bool jsl_volumes_changes(const struct jsl_state *st, const Store__Settings *by)
{
	const Store__Volume *v = by != NULL ? jsl_state_volume_of(st, by->name) : NULL;

	return jsl_volumes_remounts(st, by) ||
	       (v != NULL && by->has_volume_mb && by->volume_mb != v->size_mb);
}

/* Administrators can read all volumes anyway, so they may take one over explicitly. */
bool jsl_volumes_gives_data_away(const struct jsl_state *st, const Store__Command *c)
{
	const Store__Volume *v = jsl_state_volume_of(st, c->name);

	if (v == NULL || jsl_state_function(st, c->name, 0) != NULL ||
	    (c->has_new_owner && c->new_owner == JSL_STATE_ADMIN))
		return false;
	return v->owner != jsl_changes_owner_after(st, c) && JSL_RULE(S49_OWNER);
}

/* The leader has checked the code. A change that attaches a volume has a basis (S41). */
bool jsl_volumes_admits(const struct jsl_state *st, const Store__Command *c,
			Store__Volume *ret_next)
{
	struct jsl_settings merged;

	if (c->volume == NULL)
		return !jsl_volumes_predict(st, c, 0, ret_next) || !JSL_RULE(S49_APPLY);
	if (!jsl_volumes_predict(st, c, c->volume->id, ret_next) ||
	    ret_next->id != c->volume->id || !jsl_volume_is_sound(ret_next))
		return false;
	jsl_settings_merge(jsl_state_settings(st, c->name), c->settings, &merged);
	return !JSL_RULE(S49_APPLY) ||
	       (!jsl_volumes_gives_data_away(st, c) &&
		jsl_state_volume_obstacle(st, ret_next, &merged.settings, NULL) ==
			JSL_VOLUME_NO_OBSTACLE);
}

/* ---- the password of a deleted function ---- */

int jsl_volumes_keep_password(struct jsl_state *st, const char *name)
{
	const Store__Settings *settings = jsl_state_settings(st, name);
	const Store__Volume *v = jsl_state_volume_of(st, name);
	struct jsl_state_effect unused = {0}; /* workers need not learn of it */
	Store__Volume next;

	if (v == NULL || !settings->has_password_hash || !JSL_RULE(S49_PASSWORD) ||
	    (st->format < JSL_STORE_FORMAT_0_6 && JSL_RULE(S17_PASSWORD)))
		return 0;
	next = *v;
	JSL_STORE_SET(&next, password_hash, settings->password_hash);
	return jsl_volumes_replace(st, &next, &unused);
}

int jsl_volumes_return_password(struct jsl_state *st, const Store__Volume *next)
{
	const Store__Volume *now = jsl_state_volume(st, next->id);
	Store__Settings settings = *jsl_state_settings(st, next->name);

	if (!now->has_password_hash || settings.has_password_hash)
		return 0;
	settings.name = next->name;
	JSL_STORE_SET(&settings, password_hash, now->password_hash);
	return jsl_state_set_settings(st, &settings);
}

/* ---- commands ---- */

static bool may_add(const struct jsl_state *st, const Store__Volume *v)
{
	const struct jsl_state_version *newest = jsl_state_function(st, v->name, 0);

	if (!jsl_state_may_act(st, v->owner) || jsl_state_volume(st, v->id) != NULL ||
	    !jsl_state_disk_has_room(st, v->disk))
		return false;
	if (!jsl_volume_is_attached(v))
		return jsl_volume_is_deleting(v) ||
		       !jsl_state_volume_exceeds_quota(st, v);
	return jsl_state_volume_may_take_name(st, v) &&
	       jsl_state_volume_obstacle(st, v, jsl_state_settings(st, v->name),
					 newest != NULL ? newest->request : NULL) ==
		       JSL_VOLUME_NO_OBSTACLE;
}

/*
 * W9: the instances of a function whose volume is adopted have run without it. V7: each
 * call carries the revision, so it reaches no instance on the directory before a move.
 */
static int restart_function(struct jsl_state *st, char *name)
{
	Store__Settings settings = *jsl_state_settings(st, name);

	settings.name = name;
	JSL_STORE_SET(&settings, revision, settings.revision + 1);
	return jsl_state_set_settings(st, &settings);
}

static int add(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	const Store__Volume *v = c->volume;
	int r;

	if (v == NULL || !jsl_volume_is_sound(v))
		return JSL_E_CORRUPT;
	if (!may_add(st, v))
		return jsl_command_refuse(e, STORE__CODE__SUPERSEDED);
	note_change(st, v, e);
	r = add_record(st, jsl_store_copy(&v->base));
	return r == 0 && e->n_touched > 0 ? restart_function(st, v->name) : r;
}

static bool may_change(const struct jsl_state *st, const Store__Command *c,
		       const Store__Volume *v)
{
	return jsl_volume_is_attached(v) && jsl_state_may_act(st, c->owner) &&
	       !jsl_state_is_submit_only(st, c->owner) &&
	       (c->owner == v->owner || c->owner == JSL_STATE_ADMIN);
}

/* Changes the copy @v of a record as @c asks. Returns false if that is not allowed. */
static bool revise(const struct jsl_state *st, const Store__Command *c, Store__Volume *v)
{
	const Store__Volume before = *v;

	switch (c->kind) {
	case JSL_STORE_COMMAND(CONFIRM_VOLUME):
		v->state = JSL_VOLUME_STATE(READY);
		return before.state == JSL_VOLUME_STATE(CREATING);
	case JSL_STORE_COMMAND(FOLLOW_DISK): v->worker = c->volume->worker; return true;
	case JSL_STORE_COMMAND(RESIZE_VOLUME):
		v->size_mb = c->volume->size_mb;
		return may_change(st, c, &before) && jsl_volume_is_sound(v) &&
		       !jsl_state_volume_exceeds_quota(st, v);
	case JSL_STORE_COMMAND(ABANDON_VOLUME):
		v->state = JSL_VOLUME_STATE(DELETING);
		return jsl_volume_is_pending(&before) || !JSL_RULE(S49_ABANDON);
	default:
		v->state = JSL_VOLUME_STATE(DELETING);
		v->has_password_hash = false;
		return may_change(st, c, &before) && v->move == NULL &&
		       (jsl_state_function(st, v->name, 0) == NULL ||
			!JSL_RULE(S49_DEPLOYED));
	}
}

static int change(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	const Store__Volume *now;
	Store__Volume next;

	if (c->volume == NULL)
		return JSL_E_CORRUPT;
	now = jsl_state_volume(st, c->volume->id);
	if (now == NULL)
		return jsl_command_refuse(e, STORE__CODE__SUPERSEDED);
	next = *now;
	if (!revise(st, c, &next))
		return jsl_command_refuse(e, STORE__CODE__SUPERSEDED);
	return jsl_volumes_replace(st, &next, e);
}

static int move(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	bool has_caller = c->kind == JSL_STORE_COMMAND(BEGIN_MOVE);
	bool changes_directory = c->kind == JSL_STORE_COMMAND(FINISH_MOVE) ||
				 c->kind == JSL_STORE_COMMAND(ADOPT_COPY);
	struct jsl_move_draft d;
	const Store__Volume *now;
	int r;

	if (c->volume == NULL)
		return JSL_E_CORRUPT;
	now = jsl_state_volume(st, c->volume->id);
	if (now == NULL || (has_caller && !may_change(st, c, now)) ||
	    !jsl_move_draft(&d, st, c, now) || !jsl_volume_is_sound(&d.volume))
		return jsl_command_refuse(e, STORE__CODE__SUPERSEDED);
	r = jsl_volumes_replace(st, &d.volume, e);
	if (r < 0 || !changes_directory || e->n_touched == 0)
		return r;
	return restart_function(st, jsl_state_volume(st, c->volume->id)->name);
}

static int drop(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	Store__Volume *v;

	if (c->volume == NULL)
		return JSL_E_CORRUPT;
	v = jsl_state_volume(st, c->volume->id);
	if (v != NULL && !jsl_volume_is_attached(v)) {
		note_change(st, v, e);
		drop_record(st, v);
	}
	return 0;
}

/* ---- snapshots ---- */

static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	bool ok = true;

	head->has_volumes = st->volumes.n != 0;
	head->volumes = st->volumes.n;
	for (size_t i = 0; ok && i < st->volumes.n; i++)
		ok = jsl_snapshot_put_message(s, jsl_order_at(&st->volumes, i));
	return ok;
}

static bool fits_function(const struct jsl_state *st, const Store__Volume *v)
{
	const struct jsl_state_version *newest = jsl_state_function(st, v->name, 0);

	return !jsl_volume_is_attached(v) || newest == NULL ||
	       newest->meta->owner == v->owner;
}

static int load_record(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	Store__Volume *v =
		jsl_snapshot_take_message(rest, &store__volume__descriptor, NULL);

	if (v == NULL || !jsl_volume_is_sound(v) || !fits_function(st, v) ||
	    jsl_order_get(&st->owners, v->owner) == NULL ||
	    jsl_state_volume(st, v->id) != NULL ||
	    (jsl_volume_is_attached(v) && jsl_state_volume_of(st, v->name) != NULL))
		return jsl_snapshot_reject(v);
	return add_record(st, v);
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < head->volumes; i++)
		r = load_record(st, rest);
	return r;
}

/*
 * A record that was pending in the backup may have got data since then. The next leader
 * would delete that data, whereas a directory without a record waits for adoption. A move
 * may have ended either way, so either of its directories may have the newest data.
 */
static int restore(struct jsl_state *st, uint64_t wall_us)
{
	(void)wall_us;
	for (size_t i = st->volumes.n; i-- > 0;) {
		Store__Volume *v = jsl_order_at(&st->volumes, i);

		if (JSL_RULE(S50_RESTORE))
			jsl_store_release(jsl_steal(&v->move));
		if (jsl_volume_is_pending(v) && JSL_RULE(S49_RESTORE))
			drop_record(st, v);
	}
	return 0;
}

/* ---- the table ---- */

static void deinit(struct jsl_state *st)
{
	for (size_t i = 0; i < st->volumes.n; i++)
		jsl_store_release(jsl_order_at(&st->volumes, i));
	jsl_order_deinit(&st->volumes);
	jsl_order_deinit(&st->attached);
}

static uint64_t total_cost(const struct jsl_state *st)
{
	return st->volumes.n * JSL_STATE_VOLUME_COST;
}

static void check(const struct jsl_state *st)
{
	size_t n_attached = 0, n_owned = 0;

	for (size_t i = 0; i < st->volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&st->volumes, i);

		assert(jsl_volume_is_sound(v) && fits_function(st, v));
		assert(jsl_volume_is_attached(v) ==
		       (jsl_state_volume_of(st, v->name) == v));
		n_attached += jsl_volume_is_attached(v);
	}
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		n_owned += owner->n_volumes;
	}
	assert(n_attached == st->attached.n && n_owned == st->volumes.n);
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(ADD_VOLUME), JSL_STORE_FORMAT_0_5, add},
	{JSL_STORE_COMMAND(CONFIRM_VOLUME), JSL_STORE_FORMAT_0_5, change},
	{JSL_STORE_COMMAND(FOLLOW_DISK), JSL_STORE_FORMAT_0_5, change},
	{JSL_STORE_COMMAND(RESIZE_VOLUME), JSL_STORE_FORMAT_0_5, change},
	{JSL_STORE_COMMAND(ABANDON_VOLUME), JSL_STORE_FORMAT_0_5, change},
	{JSL_STORE_COMMAND(DELETE_VOLUME), JSL_STORE_FORMAT_0_5, change},
	{JSL_STORE_COMMAND(DROP_VOLUME), JSL_STORE_FORMAT_0_5, drop},
	{JSL_STORE_COMMAND(BEGIN_MOVE), JSL_STORE_FORMAT_0_5, move},
	{JSL_STORE_COMMAND(ADVANCE_MOVE), JSL_STORE_FORMAT_0_5, move},
	{JSL_STORE_COMMAND(FINISH_MOVE), JSL_STORE_FORMAT_0_5, move},
	{JSL_STORE_COMMAND(ABORT_MOVE), JSL_STORE_FORMAT_0_5, move},
	{JSL_STORE_COMMAND(DELETE_COPY), JSL_STORE_FORMAT_0_5, move},
	{JSL_STORE_COMMAND(ADOPT_COPY), JSL_STORE_FORMAT_0_6, move},
};

const struct jsl_object_kind jsl_volume_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.deinit = deinit,
	.save = save,
	.load = load,
	.restore = restore,
	.cost = total_cost,
	.check = check,
};
