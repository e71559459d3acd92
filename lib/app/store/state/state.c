/* SPDX-License-Identifier: BSD-2-Clause */
/* Queries on the tables of the state; see state.h. */

#include <assert.h>
#include <string.h>

#include "app/store/model/plan.h"
#include "app/store/state/state.h"
#include "base/rule.h"

uint64_t jsl_state_name_key(const struct jsl_state *st, const char *name)
{
	return jsl_store_hash(st->seed, name, strlen(name));
}

/* ---- owners and their API keys ---- */

struct jsl_state_owner *jsl_state_key_named(const struct jsl_state *st, const char *name)
{
	const struct jsl_order *o = &st->by_key_name;
	uint64_t key = jsl_state_name_key(st, name);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		struct jsl_state_owner *owner = jsl_order_at(o, i);

		if (strcmp(owner->key->name, name) == 0)
			return owner;
	}
	return NULL;
}

struct jsl_state_owner *jsl_state_key_hashed(const struct jsl_state *st,
					     ProtobufCBinaryData hash)
{
	const struct jsl_order *o = &st->by_key_hash;
	uint64_t key = jsl_store_hash(st->seed, hash.data, hash.len);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		struct jsl_state_owner *owner = jsl_order_at(o, i);

		if (jsl_store_same(owner->key->hash, hash))
			return owner;
	}
	return NULL;
}

bool jsl_state_may_act(const struct jsl_state *st, uint64_t number)
{
	const struct jsl_state_owner *owner = jsl_order_get(&st->owners, number);

	return owner != NULL && !jsl_state_is_revoked(owner);
}

/* Commands check this, because a key may be restricted after the leader's check. */
bool jsl_state_is_submit_only(const struct jsl_state *st, uint64_t number)
{
	const struct jsl_state_owner *owner = jsl_order_get(&st->owners, number);

	return owner != NULL && owner->key->submit_only && JSL_RULE(S38_APPLY);
}

/* ---- functions ---- */

static struct jsl_state_version *find_version(const struct jsl_state *st,
					      const struct jsl_order *o, const char *name,
					      uint64_t version)
{
	struct jsl_state_version *found = NULL;
	uint64_t key = jsl_state_name_key(st, name);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		struct jsl_state_version *v = jsl_order_at(o, i);

		if (strcmp(v->meta->name, name) == 0 &&
		    (version == 0 || v->meta->version == version))
			found = v;
	}
	return found;
}

struct jsl_state_version *jsl_state_function(const struct jsl_state *st, const char *name,
					     uint64_t version)
{
	return find_version(st, &st->listed, name, version);
}

struct jsl_state_version *jsl_state_older(const struct jsl_state *st,
					  const struct jsl_state_version *v)
{
	const struct jsl_order *o = &st->listed;
	struct jsl_state_version *found = NULL;
	uint64_t key = jsl_state_name_key(st, v->meta->name);

	for (size_t i = jsl_order_rank(o, key);
	     jsl_order_key(o, i) == key && jsl_order_at(o, i) != v; i++) {
		struct jsl_state_version *older = jsl_order_at(o, i);

		if (strcmp(older->meta->name, v->meta->name) == 0)
			found = older;
	}
	return found;
}

struct jsl_state_version *jsl_state_reservation(const struct jsl_state *st,
						const char *name, uint64_t at)
{
	struct jsl_state_version *v = find_version(st, &st->reserved, name, 0);

	return v != NULL && at < v->meta->reserved_until_at ? v : NULL;
}

Store__Settings *jsl_state_stored_settings(const struct jsl_state *st, const char *name)
{
	const struct jsl_order *o = &st->settings;
	uint64_t key = jsl_state_name_key(st, name);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		Store__Settings *settings = jsl_order_at(o, i);

		if (strcmp(settings->name, name) == 0)
			return settings;
	}
	return NULL;
}

const Store__Settings *jsl_state_settings(const struct jsl_state *st, const char *name)
{
	static const Store__Settings defaults = STORE__SETTINGS__INIT;
	const Store__Settings *settings = jsl_state_stored_settings(st, name);

	return settings != NULL ? settings : &defaults;
}

bool jsl_state_is_private(const struct jsl_state *st, const struct jsl_state_version *v)
{
	const Store__Settings *settings = jsl_state_settings(st, v->meta->name);

	return jsl_plan_is_private(v->request) || settings->is_private ||
	       settings->n_env > 0;
}

size_t jsl_state_count_functions(const struct jsl_state *st)
{
	size_t n = 0;

	for (size_t i = 0; i < st->listed.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->listed, i);

		n += jsl_state_function(st, v->meta->name, 0) == v;
	}
	return n;
}

/* ---- jobs ---- */

struct jsl_state_job *jsl_state_job(const struct jsl_state *st, ProtobufCBinaryData id)
{
	struct jsl_map_node *n = NULL;

	if (id.len == JSL_STORE_ID_LEN)
		n = jsl_map_get(&st->by_id, jsl_key_bytes(id.data));
	return n != NULL ? jsl_container_of(n, struct jsl_state_job, by_id) : NULL;
}

/* S48: a student who saw an unfinished regrade could cancel it to keep a wrong mark. */
bool jsl_state_may_read_job(const struct jsl_state_owner *caller,
			    const struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	if (jsl_state_may_read(caller, stored->owner))
		return true;
	if (!job->has_teacher)
		return false;
	if (job->teacher == caller->key->number)
		return true;
	return job->regrades != NULL && job->regrades->student == caller->key->number &&
	       (jsl_state_job_ended(job) || !JSL_RULE(S48_ENDED));
}

size_t jsl_state_prefix_index(const uint8_t *id)
{
	static_assert(JSL_STORE_PREFIX_MIN >= 4, "each prefix has these two bytes");
	return ((size_t)id[0] << 8 | id[1]) % JSL_STATE_PREFIXES;
}

static bool has_prefix(const uint8_t *id, const uint8_t *prefix, size_t digits)
{
	size_t len = digits / 2;

	return memcmp(id, prefix, len) == 0 &&
	       (digits % 2 == 0 || id[len] >> 4 == prefix[len] >> 4);
}

size_t jsl_state_find_prefix(const struct jsl_state *st,
			     const struct jsl_state_owner *caller, const uint8_t *id,
			     size_t digits, const struct jsl_state_job **ret_stored)
{
	size_t n = 0;

	jsl_list_foreach (it, &st->by_prefix[jsl_state_prefix_index(id)]) {
		const struct jsl_state_job *stored =
			jsl_container_of(it, struct jsl_state_job, by_prefix);

		if (has_prefix(stored->job->id.data, id, digits) &&
		    (jsl_state_may_read_job(caller, stored) || !JSL_RULE(S13_PREFIX))) {
			*ret_stored = stored;
			n++;
		}
	}
	return n;
}

/* Each owner has Idempotency-Keys of its own. */
struct jsl_key jsl_state_idempotency_key(uint64_t owner, ProtobufCBinaryData idempotency)
{
	struct jsl_key key = jsl_key_bytes(idempotency.data);

	key.lo ^= owner;
	return key;
}

struct jsl_state_job *jsl_state_job_by_idempotency(const struct jsl_state *st,
						   uint64_t owner,
						   ProtobufCBinaryData idempotency)
{
	struct jsl_map_node *n = NULL;

	if (idempotency.len == JSL_STORE_HASH_LEN)
		n = jsl_map_get(&st->by_idempotency,
				jsl_state_idempotency_key(owner, idempotency));
	return n != NULL ? jsl_container_of(n, struct jsl_state_job, by_idempotency)
			 : NULL;
}

const Store__Limits *jsl_state_run_limits(const Store__Job *job, uint32_t index)
{
	const Store__Limits *own = job->runs[index]->limits;

	return own != NULL ? own : job->limits;
}
