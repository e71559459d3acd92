/* SPDX-License-Identifier: BSD-2-Clause */
/* The versions of functions as stored objects; see versions.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/settings.h"
#include "app/store/objects/aliases.h"
#include "app/store/objects/api_keys.h"
#include "app/store/objects/holds.h"
#include "app/store/objects/ownership.h"
#include "app/store/objects/rows.h"
#include "app/store/objects/schedule.h"
#include "app/store/objects/settings.h"
#include "app/store/objects/versions.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

#define VERSION_COST 2048

/* ---- lifecycle ---- */

uint64_t jsl_state_version_cost(size_t request_len)
{
	return VERSION_COST + 2 * (uint64_t)request_len;
}

static void free_version(struct jsl_state_version *v)
{
	jsl_store_release(v->meta);
	jsl_store_release(v->request);
	jsl_blob_unref(v->packed);
	jsl_holds_deinit(&v->holds);
	free(v);
}

/* S22: an owner pays for a deleted version only while its own jobs use it. Otherwise
 * another key could keep its room full. */
static void update_charge(struct jsl_state_version *v)
{
	uint64_t charge = v->meta->has_reserved_until_at ? VERSION_COST : 0;
	bool pays =
		v->meta->listed || (JSL_RULE(S22_KEPT) ? v->n_own_jobs : v->n_jobs) > 0;

	if (pays)
		charge = jsl_state_version_cost(jsl_blob_len(v->packed));
	jsl_holds_set_lent(&v->holds, !pays);
	v->owner->function_bytes += charge - v->charge;
	v->charge = charge;
}

static int reserve_name(struct jsl_state *st, struct jsl_state_version *v,
			uint64_t until_at)
{
	JSL_STORE_SET(v->meta, reserved_until_at, until_at);
	update_charge(v);
	if (jsl_order_add(&st->reserved, jsl_state_name_key(st, v->meta->name), v) < 0)
		return -ENOMEM;
	return jsl_order_add(&st->releases, until_at, v);
}

/* Takes @meta, also on an error, and copies @request. */
static int add_version(struct jsl_state *st, Store__Version *meta,
		       ProtobufCBinaryData request)
{
	struct jsl_state_version *v = calloc(1, sizeof(*v));
	int r;

	if (v == NULL || jsl_order_add(&st->versions, meta->number, v) < 0) {
		jsl_store_release(meta);
		free(v);
		return -ENOMEM;
	}
	v->meta = meta;
	v->owner = jsl_order_get(&st->owners, meta->owner);
	v->packed = jsl_blob_new(request.data, request.len);
	v->request = jsl_store_unpack(&store__request__descriptor, request);
	if (v->packed == NULL)
		return -ENOMEM;
	if (v->owner == NULL || v->request == NULL)
		return JSL_E_CORRUPT;
	r = jsl_holds_take(&v->holds, st, meta->owner, v->request);
	if (r == 0)
		r = jsl_aliases_adopt(st, v);
	if (r < 0)
		return r;
	v->owner->n_versions++;
	st->catalog_bytes += jsl_state_version_cost(request.len);
	if (meta->has_reserved_until_at && JSL_RULE(S23_SNAPSHOT))
		return reserve_name(st, v, meta->reserved_until_at);
	update_charge(v);
	if (!meta->listed)
		return 0;
	v->owner->n_functions += jsl_state_function(st, meta->name, 0) == NULL;
	return jsl_order_add(&st->listed, jsl_state_name_key(st, meta->name), v);
}

/* Frees the parts of @v that neither a job (S4) nor a reservation (S23) needs. */
static void collect_version(struct jsl_state *st, struct jsl_state_version *v)
{
	update_charge(v);
	if (v->meta->listed || (v->n_jobs > 0 && JSL_RULE(S4)))
		return;
	st->catalog_bytes -= jsl_state_version_cost(jsl_blob_len(v->packed));
	for (size_t i = 0; i < v->holds.n; i++)
		jsl_state_drop_file(st, v->holds.of[i]);
	jsl_holds_release(&v->holds, st);
	if (v->meta->has_reserved_until_at) {
		st->catalog_bytes += VERSION_COST;
		jsl_blob_unref(jsl_steal(&v->packed));
		jsl_store_release(jsl_steal(&v->request));
		return;
	}
	jsl_order_remove(&st->versions, v->meta->number, v);
	v->owner->n_versions--;
	jsl_state_collect_owner(st, v->owner);
	free_version(v);
}

/* Deletes @v. It stays in memory while it is in use. */
static void unlist(struct jsl_state *st, struct jsl_state_version *v)
{
	jsl_order_remove(&st->listed, jsl_state_name_key(st, v->meta->name), v);
	v->meta->listed = false;
	jsl_aliases_clear(st, v);
	if (jsl_state_function(st, v->meta->name, 0) == NULL) {
		v->owner->n_functions--;
		if (JSL_RULE(S24_DELETED))
			jsl_state_drop_settings(st, v);
		if (JSL_RULE(S33_DELETED))
			jsl_rows_drop(st, v->meta->name);
	}
	collect_version(st, v);
}

static void release_name(struct jsl_state *st, struct jsl_state_version *v)
{
	jsl_order_remove(&st->reserved, jsl_state_name_key(st, v->meta->name), v);
	jsl_order_remove(&st->releases, v->meta->reserved_until_at, v);
	v->meta->has_reserved_until_at = false;
	collect_version(st, v);
}

void jsl_state_use_version(struct jsl_state *st, struct jsl_state_job *stored)
{
	struct jsl_state_version *v =
		jsl_order_get(&st->versions, stored->job->function_number);

	stored->function = v;
	if (v == NULL)
		return;
	v->n_jobs++;
	v->n_own_jobs += v->owner == stored->owner;
	update_charge(v);
}

void jsl_state_release_version(struct jsl_state *st, struct jsl_state_job *stored)
{
	struct jsl_state_version *v = jsl_steal(&stored->function);

	if (v == NULL)
		return;
	v->n_jobs--;
	v->n_own_jobs -= v->owner == stored->owner;
	collect_version(st, v);
}

/* ---- commands ---- */

static int create_version(struct jsl_state *st, Store__Command *c, uint64_t version,
			  uint64_t owner)
{
	Store__Version *v = malloc(sizeof(*v));

	if (v == NULL)
		return -ENOMEM;
	store__version__init(v);
	v->name = jsl_steal(&c->name);
	v->version = version;
	v->number = ++st->last_number;
	v->owner = owner;
	v->created = c->wall;
	v->id = c->ids[0];
	c->n_ids = 0; /* the version has taken the id */
	v->listed = true;
	if (st->format >= JSL_STORE_FORMAT_0_4)
		JSL_STORE_SET(v, format, st->format);
	return add_version(st, v, c->request);
}

/* The version that an earlier copy of the same RPC has stored, or NULL. */
static struct jsl_state_version *find_repeat(const struct jsl_state *st,
					     const Store__Command *c)
{
	struct jsl_state_version *v = jsl_state_function(st, c->name, 0);

	while (v != NULL && !jsl_store_same(v->meta->id, c->ids[0]))
		v = jsl_state_older(st, v);
	return v;
}

static bool has_only_settings(const Store__Command *c)
{
	return c->kind == STORE__COMMAND__KIND__DEPLOY && !c->has_request;
}

bool jsl_state_adds_version(const struct jsl_state *st, const Store__Command *c)
{
	const struct jsl_state_version *last = jsl_state_function(st, c->name, 0);

	return !has_only_settings(c) &&
	       (last == NULL ||
		!jsl_store_same(jsl_store_bytes(last->packed), c->request));
}

static uint64_t oldest_number(const struct jsl_state *st, const char *name)
{
	uint64_t number = 0;

	for (const struct jsl_state_version *v = jsl_state_function(st, name, 0);
	     v != NULL; v = jsl_state_older(st, v))
		number = v->meta->number;
	return number;
}

/* S37: a previous owner may have left a version that prints the variables. Of its
 * versions, only the one that is still the newest gets a value that is set later. */
static void shield_values(const struct jsl_state *st, Store__Settings *settings)
{
	uint64_t newest = jsl_state_function(st, settings->name, 0)->meta->number;
	uint64_t since = jsl_min(settings->owned_since, newest);

	if (since > settings->env_since && JSL_RULE(S37_VALUES))
		JSL_STORE_SET(settings, env_since, since);
}

static int change_settings(struct jsl_state *st, const Store__Command *c)
{
	const Store__Settings *by = c->settings;
	const Store__Settings *now = jsl_state_settings(st, by->name);
	struct jsl_settings merged;
	int r;

	jsl_settings_merge(now, by, &merged);
	if (merged.settings.n_env > 0 && !now->has_env_since)
		JSL_STORE_SET(&merged.settings, env_since, oldest_number(st, by->name));
	if (merged.settings.revision != now->revision && jsl_settings_have_values(by))
		shield_values(st, &merged.settings);
	r = merged.changed ? jsl_state_set_settings(st, &merged.settings) : 0;
	return r == 0 && merged.rescheduled ? jsl_schedule_resume(st, by->name, c->wall)
					    : r;
}

/* S28: the owner could read the values of an administrator, with a new version. */
static bool gives_values_away(const Store__Command *c,
			      const struct jsl_state_version *last)
{
	return last != NULL && last->meta->owner != c->owner && !c->has_new_owner &&
	       c->settings != NULL && jsl_settings_have_values(c->settings) &&
	       JSL_RULE(S28_OWNER);
}

/* S37: likewise for hidden cases and code. A deleted key reads nothing. */
static bool gives_material_away(const Store__Command *c,
				const struct jsl_state_version *last)
{
	return c->confidential && last != NULL && last->meta->owner != c->owner &&
	       !jsl_state_is_revoked(last->owner) && JSL_RULE(S37_CONFLICT);
}

/* The number of the owner that the function has after @c. A new function belongs to the
 * caller, also if an administrator takes over a reserved name (S23). */
static uint64_t owner_after(const Store__Command *c, const struct jsl_state_version *last)
{
	if (c->has_new_owner)
		return c->new_owner;
	return last != NULL ? last->meta->owner : c->owner;
}

static bool is_transfer(const Store__Command *c, const struct jsl_state_version *last)
{
	return last != NULL && last->meta->owner != owner_after(c, last);
}

/* Notes that the endpoints of all versions of @name may change. */
static void touch_function(const struct jsl_state *st, const char *name,
			   struct jsl_state_effect *e)
{
	const struct jsl_state_version *v = jsl_state_function(st, name, 0);

	while (v != NULL && e->n_touched < JSL_STORE_LISTED_MAX) {
		e->touched[e->n_touched++] = v->meta->number;
		v = jsl_state_older(st, v);
	}
}

bool jsl_state_is_settled(const struct jsl_state *st, const Store__Command *c,
			  struct jsl_state_effect *ret_effect)
{
	struct jsl_state_version *last = jsl_state_function(st, c->name, 0);
	struct jsl_state_version *same = find_repeat(st, c);
	struct jsl_settings merged;

	jsl_settings_merge(jsl_state_settings(st, c->name), c->settings, &merged);
	if (jsl_state_is_foreign(
		    last != NULL ? last : jsl_state_reservation(st, c->name, c->now_at),
		    c->owner) ||
	    gives_values_away(c, last))
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__FORBIDDEN};
	else if (same != NULL)
		*ret_effect = (struct jsl_state_effect){.version = same, .created = true};
	else if (gives_material_away(c, last))
		*ret_effect = (struct jsl_state_effect){
			.code = STORE__CODE__OWNER_CONFLICT, .version = last};
	else if (last == NULL && has_only_settings(c))
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__NOT_FOUND};
	else if (merged.too_large)
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__TOO_LARGE};
	else if (!jsl_state_adds_version(st, c) && !merged.changed &&
		 !is_transfer(c, last))
		*ret_effect = (struct jsl_state_effect){.version = last};
	else
		return false;
	return true;
}

static int add_first_version(struct jsl_state *st, Store__Command *c)
{
	struct jsl_state_version *deleted =
		jsl_state_reservation(st, c->name, st->now_at);
	uint64_t version = 1;

	if (deleted != NULL) {
		version += JSL_RULE(S23_VERSION) ? deleted->meta->version : 0;
		release_name(st, deleted);
	}
	return create_version(st, c, version, owner_after(c, NULL));
}

/* Unlists the versions that are neither among the newest nor have an alias (S29). */
static void drop_old_versions(struct jsl_state *st,
			      const struct jsl_state_version *newest)
{
	struct jsl_state_version *v, *older = jsl_state_older(st, newest);

	while ((v = older) != NULL) {
		older = jsl_state_older(st, v);
		if (newest->meta->version - v->meta->version >= JSL_STORE_VERSIONS_MAX &&
		    (v->meta->n_aliases == 0 || !JSL_RULE(S29_KEEPS)))
			unlist(st, v);
	}
}

static int add_next_version(struct jsl_state *st, Store__Command *c,
			    const Store__Version *last)
{
	int r = create_version(st, c, last->version + 1, last->owner);

	if (r == 0)
		drop_old_versions(st, jsl_state_function(st, last->name, 0));
	return r;
}

static int put_version(struct jsl_state *st, Store__Command *c,
		       struct jsl_state_effect *e)
{
	const struct jsl_state_version *last = e->version;
	int r = last != NULL ? add_next_version(st, c, last->meta)
			     : add_first_version(st, c);

	e->version = jsl_order_get(&st->versions, st->last_number);
	e->created = true;
	e->touched[e->n_touched++] = st->last_number;
	return r;
}

/* An administrator may store its own files for a key, or copy those of a key. */
static int check_new_version(struct jsl_state *st, const Store__Command *c,
			     struct jsl_state_effect *e)
{
	const struct jsl_state_version *last = jsl_state_function(st, c->name, 0);

	if (c->kind != STORE__COMMAND__KIND__DEPLOY || !jsl_state_adds_version(st, c))
		return 0;
	return jsl_holds_check_command(st, c, owner_after(c, last),
				       c->owner == JSL_STATE_ADMIN, e);
}

static int put_function(struct jsl_state *st, Store__Command *c,
			struct jsl_state_effect *e)
{
	int r;

	if (c->name == NULL || c->n_ids != 1)
		return JSL_E_CORRUPT;
	if (c->settings != NULL && (c->kind != STORE__COMMAND__KIND__DEPLOY ||
				    strcmp(c->settings->name, c->name) != 0))
		return JSL_E_CORRUPT;
	if (!jsl_state_may_act(st, c->owner))
		return jsl_command_refuse(e, STORE__CODE__NO_KEY);
	if (jsl_state_is_submit_only(st, c->owner))
		return jsl_command_refuse(e, STORE__CODE__FORBIDDEN);
	if (c->has_new_owner && !jsl_state_may_act(st, c->new_owner))
		return jsl_command_refuse(e, STORE__CODE__NOT_FOUND);
	if (jsl_state_is_settled(st, c, e))
		return 0;
	r = check_new_version(st, c, e);
	if (r < 0 || e->code != STORE__CODE__OK)
		return r;
	touch_function(st, c->name, e);
	e->version = jsl_state_function(st, c->name, 0);
	if (is_transfer(c, e->version))
		r = jsl_ownership_transfer(
			st, c->name, jsl_order_get(&st->owners, c->new_owner), c->wall);
	if (r == 0 && jsl_state_adds_version(st, c))
		r = put_version(st, c, e);
	return r == 0 && c->settings != NULL ? change_settings(st, c) : r;
}

static int delete_function(struct jsl_state *st, Store__Command *c,
			   struct jsl_state_effect *e)
{
	struct jsl_state_version *v;
	int r = 0;

	if (c->name == NULL)
		return JSL_E_CORRUPT;
	v = jsl_state_function(st, c->name, 0);
	if (jsl_state_is_foreign(v, c->owner) || jsl_state_is_submit_only(st, c->owner))
		return jsl_command_refuse(e, STORE__CODE__FORBIDDEN);
	touch_function(st, c->name, e);
	if (v != NULL && JSL_RULE(S23) &&
	    (st->format >= JSL_STORE_FORMAT_0_3 || !JSL_RULE(S17_NAMES)))
		r = reserve_name(st, v, st->now_at + JSL_STATE_RESERVED_MS);
	while ((v = jsl_state_function(st, c->name, 0)) != NULL)
		unlist(st, v);
	return r;
}

/* ---- snapshots ---- */

static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	bool ok = true;

	head->versions = st->versions.n;
	for (size_t i = 0; ok && i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);

		ok = jsl_snapshot_put_message(s, &v->meta->base) &&
		     jsl_snapshot_put(s, v->packed);
	}
	return ok;
}

static int load_version(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	ProtobufCBinaryData request = {0};
	Store__Version *v =
		jsl_snapshot_take_message(rest, &store__version__descriptor, &request);

	if (v == NULL || v->number > st->last_number ||
	    (v->has_reserved_until_at &&
	     (v->listed || v->reserved_until_at > st->now_at + JSL_STATE_RESERVED_MS)))
		return jsl_snapshot_reject(v);
	return add_version(st, v, request);
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < head->versions; i++)
		r = load_version(st, rest);
	return r;
}

/* S30: the ticks since the backup may have had their jobs. */
static int restore(struct jsl_state *st, uint64_t wall_us)
{
	return JSL_RULE(S30_RESTORE) ? jsl_schedule_resume_all(st, NULL, wall_us / 1000)
				     : 0;
}

/* ---- the table ---- */

static void deinit(struct jsl_state *st)
{
	for (size_t i = 0; i < st->versions.n; i++)
		free_version(jsl_order_at(&st->versions, i));
	jsl_order_deinit(&st->versions);
	jsl_order_deinit(&st->listed);
	jsl_order_deinit(&st->reserved);
	jsl_order_deinit(&st->releases);
}

static void expire(struct jsl_state *st)
{
	while (jsl_order_key(&st->releases, 0) <= st->now_at)
		release_name(st, jsl_order_at(&st->releases, 0));
}

static uint64_t total_cost(const struct jsl_state *st)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);

		bytes += jsl_state_version_cost(jsl_blob_len(v->packed)) +
			 v->meta->n_aliases * JSL_STATE_ALIAS_COST;
	}
	return bytes;
}

/* The function_bytes of an owner include the settings of its functions. */
static void check(const struct jsl_state *st)
{
	uint64_t charges = jsl_settings_kind.cost(st);

	for (size_t i = 0; i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);

		charges += v->charge + v->meta->n_aliases * JSL_STATE_ALIAS_COST;
	}
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		charges -= owner->function_bytes;
	}
	assert(charges == 0);
	assert(st->reserved.n == st->releases.n);
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(PUT_FUNCTION), JSL_STORE_FORMAT_0_2, put_function},
	{JSL_STORE_COMMAND(DEPLOY), JSL_STORE_FORMAT_0_3, put_function},
	{JSL_STORE_COMMAND(DELETE_FUNCTION), JSL_STORE_FORMAT_0_2, delete_function},
	{JSL_STORE_COMMAND(PUT_ALIAS), JSL_STORE_FORMAT_0_3, jsl_aliases_apply},
	{JSL_STORE_COMMAND(DELETE_ALIAS), JSL_STORE_FORMAT_0_3, jsl_aliases_apply},
};

const struct jsl_object_kind jsl_version_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.deinit = deinit,
	.expire = expire,
	.save = save,
	.load = load,
	.restore = restore,
	.cost = total_cost,
	.check = check,
};
