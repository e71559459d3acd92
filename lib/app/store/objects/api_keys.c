/* SPDX-License-Identifier: BSD-2-Clause */
/* API keys as stored objects; see api_keys.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/domains.h"
#include "app/store/model/fields.h"
#include "app/store/model/limits.h"
#include "app/store/objects/api_keys.h"
#include "app/store/objects/schedule.h"
#include "app/store/objects/settings.h"
#include "base/cleanup.h"
#include "base/rule.h"
#include "base/util.h"

static_assert(JSL_STATE_KEY_COST >= 2 * JSL_STORE_KEY_MAX, "the cost covers any key");

/* ---- lifecycle ---- */

static void free_owner(struct jsl_state_owner *owner)
{
	jsl_order_deinit(&owner->jobs.by_number);
	jsl_order_deinit(&owner->jobs.by_end_seq);
	jsl_store_release(owner->key);
	free(owner);
}

/* Takes @key, also on an error. */
static int add_key(struct jsl_state *st, Store__ApiKey *key)
{
	struct jsl_state_owner *owner = calloc(1, sizeof(*owner));

	if (owner == NULL || jsl_order_add(&st->owners, key->number, owner) < 0) {
		jsl_store_release(key);
		free(owner);
		return -ENOMEM;
	}
	owner->key = key;
	owner->jobs.missed_seq = JSL_RULE(S13_SNAPSHOT) ? key->missed_seq : 0;
	if (key->share == 0 || jsl_order_get(&st->owners, key->number) != owner ||
	    (key->has_hash && key->hash.len != JSL_STORE_HASH_LEN) ||
	    !jsl_domain_grants_are_valid(key->domains) ||
	    (!key->has_hash && key->domains != NULL))
		return JSL_E_CORRUPT;
	st->catalog_bytes += key->number != JSL_STATE_ADMIN ? JSL_STATE_KEY_COST : 0;
	st->catalog_bytes += jsl_domains_cost(key->domains);
	st->grant_bytes += jsl_domains_cost(key->domains);
	if (!key->has_hash)
		return 0;
	if (jsl_order_add(&st->by_key_name, jsl_state_name_key(st, key->name), owner) < 0)
		return -ENOMEM;
	return jsl_order_add(&st->by_key_hash,
			     jsl_store_hash(st->seed, key->hash.data, key->hash.len),
			     owner);
}

void jsl_state_collect_owner(struct jsl_state *st, struct jsl_state_owner *owner)
{
	if (!jsl_state_is_revoked(owner) || owner->jobs.by_number.n > 0 ||
	    owner->n_versions > 0 || owner->n_volumes > 0 || owner->files.files > 0 ||
	    owner->row_bytes > 0)
		return;
	jsl_order_remove(&st->owners, owner->key->number, owner);
	st->catalog_bytes -= JSL_STATE_KEY_COST;
	free_owner(owner);
}

/* Takes @grants, which may be NULL. */
static int set_grants(struct jsl_state *st, struct jsl_state_owner *owner,
		      Store__Texts *grants)
{
	uint64_t change =
		jsl_domains_cost(grants) - jsl_domains_cost(owner->key->domains);

	st->catalog_bytes += change;
	st->grant_bytes += change;
	jsl_store_release(owner->key->domains);
	owner->key->domains = grants;
	return jsl_state_withdraw_domains(st, owner);
}

static int revoke_key(struct jsl_state *st, struct jsl_state_owner *owner)
{
	Store__ApiKey *key = owner->key;
	int r = set_grants(st, owner, NULL);

	jsl_order_remove(&st->by_key_name, jsl_state_name_key(st, key->name), owner);
	jsl_order_remove(&st->by_key_hash,
			 jsl_store_hash(st->seed, key->hash.data, key->hash.len), owner);
	key->has_hash = false;
	jsl_state_collect_owner(st, owner);
	return r;
}

/* @hash has JSL_STORE_HASH_LEN bytes. */
static int set_secret(struct jsl_state *st, struct jsl_state_owner *owner,
		      ProtobufCBinaryData hash)
{
	Store__ApiKey *key = owner->key;

	jsl_order_remove(&st->by_key_hash,
			 jsl_store_hash(st->seed, key->hash.data, key->hash.len), owner);
	memcpy(key->hash.data, hash.data, JSL_STORE_HASH_LEN);
	JSL_STORE_SET(key, secret_number, ++st->last_number);
	return jsl_order_add(&st->by_key_hash,
			     jsl_store_hash(st->seed, hash.data, hash.len), owner);
}

/* The teacher's key may be deleted, and gone before the jobs of its students. */
void jsl_state_count_taught(struct jsl_state *st, const Store__Job *job, int more)
{
	struct jsl_state_owner *teacher =
		job->has_teacher ? jsl_order_get(&st->owners, job->teacher) : NULL;

	if (teacher != NULL)
		teacher->n_taught += (size_t)more;
}

/* ---- commands ---- */

static void touch_owner(const struct jsl_state_owner *owner, struct jsl_state_effect *e)
{
	if (owner->n_functions > 0)
		e->touched_owner = owner->key->number;
}

static int change_key(struct jsl_state *st, struct jsl_state_owner *owner,
		      Store__ApiKey *by)
{
	Store__ApiKey *key = owner->key;

	jsl_fields_merge_key(key, by);
	if (by->limits != NULL) {
		jsl_store_release(key->limits);
		key->limits = jsl_steal(&by->limits);
	}
	if (by->disks != NULL) {
		jsl_store_release(key->disks);
		key->disks = jsl_steal(&by->disks);
	}
	return by->domains != NULL ? set_grants(st, owner, jsl_steal(&by->domains)) : 0;
}

/* The running instances of @key must get the limits and the hosting of @by (W9). */
static void revise_key(const struct jsl_state *st, Store__ApiKey *key,
		       const Store__ApiKey *by)
{
	if (st->format >= JSL_STORE_FORMAT_0_3 &&
	    ((by->limits != NULL && !jsl_limits_equal(key->limits, by->limits)) ||
	     (by->has_hosting && by->hosting != key->hosting)))
		JSL_STORE_SET(key, revision, key->revision + 1);
}

static int put_key(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	int r;

	if (c->key == NULL || c->key->share == 0 || !c->key->has_hash ||
	    c->key->has_missed_seq || c->key->has_secret_number || c->key->has_revision ||
	    !jsl_domain_grants_are_valid(c->key->domains))
		return JSL_E_CORRUPT;
	e->owner = jsl_state_key_named(st, c->key->name);
	if (e->owner != NULL) {
		bool resumes = c->key->hosting && !e->owner->key->hosting &&
			       JSL_RULE(S30_RESUME);

		e->created = jsl_store_same(e->owner->key->hash, c->key->hash);
		revise_key(st, e->owner->key, c->key);
		r = change_key(st, e->owner, c->key);
		touch_owner(e->owner, e);
		return r == 0 && resumes ? jsl_schedule_resume_all(st, e->owner, c->wall)
					 : r;
	}
	c->key->number = ++st->last_number;
	c->key->created = c->wall;
	r = add_key(st, jsl_steal(&c->key));
	e->owner = jsl_order_get(&st->owners, st->last_number);
	e->created = true;
	return r;
}

static void note_revoked(struct jsl_state_effect *e, const Store__ApiKey *key)
{
	e->revoked = key->number;
	memcpy(e->hash, key->hash.data, sizeof(e->hash));
}

static int new_secret(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	if (c->key == NULL || c->key->hash.len != JSL_STORE_HASH_LEN)
		return JSL_E_CORRUPT;
	e->owner = jsl_state_key_named(st, c->key->name);
	if (e->owner == NULL)
		return jsl_command_refuse(e, STORE__CODE__NOT_FOUND);
	e->created = true;
	if (jsl_store_same(e->owner->key->hash, c->key->hash) && JSL_RULE(S1_SECRET))
		return 0;
	note_revoked(e, e->owner->key);
	return set_secret(st, e->owner, c->key->hash);
}

static int delete_key(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	struct jsl_state_owner *owner;

	if (c->name == NULL)
		return JSL_E_CORRUPT;
	owner = jsl_state_key_named(st, c->name);
	if (owner == NULL)
		return 0;
	note_revoked(e, owner->key);
	touch_owner(owner, e);
	return revoke_key(st, owner);
}

/* ---- snapshots ---- */

static bool save_key(struct jsl_state_snapshot *s, const struct jsl_state_owner *owner)
{
	Store__ApiKey key = *owner->key;

	if (owner->jobs.missed_seq != 0)
		JSL_STORE_SET(&key, missed_seq, owner->jobs.missed_seq);
	return jsl_snapshot_put_message(s, &key.base);
}

/* The first owner stands for the administrators, and is not stored. */
static bool save(const struct jsl_state *st, Store__Snapshot *head,
		 struct jsl_state_snapshot *s)
{
	bool ok = true;

	head->keys = st->owners.n - 1;
	for (size_t i = 1; ok && i < st->owners.n; i++)
		ok = save_key(s, jsl_order_at(&st->owners, i));
	return ok;
}

static int load_key(struct jsl_state *st, ProtobufCBinaryData *rest)
{
	Store__ApiKey *key =
		jsl_snapshot_take_message(rest, &store__api_key__descriptor, NULL);

	if (key == NULL || key->number > st->last_number ||
	    key->secret_number > st->last_number || key->missed_seq > st->jobs.missed_seq)
		return jsl_snapshot_reject(key);
	return add_key(st, key);
}

static int load(struct jsl_state *st, const Store__Snapshot *head,
		ProtobufCBinaryData *rest)
{
	int r = 0;

	for (uint64_t i = 0; r == 0 && i < head->keys; i++)
		r = load_key(st, rest);
	return r;
}

/* ---- the table ---- */

static int init(struct jsl_state *st)
{
	Store__ApiKey *admin = malloc(sizeof(*admin));

	if (admin == NULL)
		return -ENOMEM;
	store__api_key__init(admin);
	return add_key(st, admin);
}

static void deinit(struct jsl_state *st)
{
	for (size_t i = 0; i < st->owners.n; i++)
		free_owner(jsl_order_at(&st->owners, i));
	jsl_order_deinit(&st->owners);
	jsl_order_deinit(&st->by_key_name);
	jsl_order_deinit(&st->by_key_hash);
}

static uint64_t total_cost(const struct jsl_state *st)
{
	uint64_t bytes = 0;

	for (size_t i = 1; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		bytes += JSL_STATE_KEY_COST + jsl_domains_cost(owner->key->domains);
	}
	return bytes;
}

static void check(const struct jsl_state *st)
{
	assert(st->by_key_name.n == st->by_key_hash.n);
	assert(total_cost(st) ==
	       (st->owners.n - 1) * JSL_STATE_KEY_COST + st->grant_bytes);
}

static const struct jsl_command_type commands[] = {
	{JSL_STORE_COMMAND(PUT_KEY), JSL_STORE_FORMAT_0_2, put_key},
	{JSL_STORE_COMMAND(PUT_KEY_WITH_HOSTING), JSL_STORE_FORMAT_0_3, put_key},
	{JSL_STORE_COMMAND(NEW_SECRET), JSL_STORE_FORMAT_0_3, new_secret},
	{JSL_STORE_COMMAND(DELETE_KEY), JSL_STORE_FORMAT_0_2, delete_key},
};

const struct jsl_object_kind jsl_api_key_kind = {
	.commands = commands,
	.n_commands = JSL_COUNT(commands),
	.init = init,
	.deinit = deinit,
	.save = save,
	.load = load,
	.cost = total_cost,
	.check = check,
};
