/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tables of the state; see state.h. The orders by number own the objects. The cost of
 * an object is about its size in memory, and more than its size in a snapshot.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "app/store/model/retries.h"
#include "app/store/model/settings.h"
#include "app/store/objects/aliases.h"
#include "app/store/objects/collected.h"
#include "app/store/objects/rows.h"
#include "app/store/state/state.h"
#include "base/cleanup.h"
#include "base/list.h"
#include "base/rule.h"
#include "base/util.h"

enum { JOB_COST = 896, RUN_COST = 320, RUN_LIMITS_COST = 64, VERSION_COST = 2048 };

static uint64_t name_key(const struct jsl_state *st, const char *name)
{
	return jsl_store_hash(st->seed, name, strlen(name));
}

/* ---- owners and their API keys ---- */

struct jsl_state_owner *jsl_state_key_named(const struct jsl_state *st, const char *name)
{
	const struct jsl_order *o = &st->by_key_name;
	uint64_t key = name_key(st, name);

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

static void free_owner(struct jsl_state_owner *owner)
{
	jsl_order_deinit(&owner->jobs.by_number);
	jsl_order_deinit(&owner->jobs.by_end_seq);
	jsl_store_release(owner->key);
	free(owner);
}

int jsl_state_add_key(struct jsl_state *st, Store__ApiKey *key)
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
	    (key->has_hash && key->hash.len != JSL_STORE_HASH_LEN))
		return JSL_E_CORRUPT;
	st->catalog_bytes += key->number != JSL_STATE_ADMIN ? JSL_STATE_KEY_COST : 0;
	if (!key->has_hash)
		return 0;
	if (jsl_order_add(&st->by_key_name, name_key(st, key->name), owner) < 0)
		return -ENOMEM;
	return jsl_order_add(&st->by_key_hash,
			     jsl_store_hash(st->seed, key->hash.data, key->hash.len),
			     owner);
}

void jsl_state_collect_owner(struct jsl_state *st, struct jsl_state_owner *owner)
{
	if (!jsl_state_is_revoked(owner) || owner->jobs.by_number.n > 0 ||
	    owner->n_versions > 0 || owner->files.files > 0 || owner->row_bytes > 0)
		return;
	jsl_order_remove(&st->owners, owner->key->number, owner);
	st->catalog_bytes -= JSL_STATE_KEY_COST;
	free_owner(owner);
}

void jsl_state_revoke(struct jsl_state *st, struct jsl_state_owner *owner)
{
	Store__ApiKey *key = owner->key;

	jsl_order_remove(&st->by_key_name, name_key(st, key->name), owner);
	jsl_order_remove(&st->by_key_hash,
			 jsl_store_hash(st->seed, key->hash.data, key->hash.len), owner);
	key->has_hash = false;
	jsl_state_collect_owner(st, owner);
}

int jsl_state_set_secret(struct jsl_state *st, struct jsl_state_owner *owner,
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

/* ---- functions ---- */

static struct jsl_state_version *find_version(const struct jsl_state *st,
					      const struct jsl_order *o, const char *name,
					      uint64_t version)
{
	struct jsl_state_version *found = NULL;
	uint64_t key = name_key(st, name);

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
	uint64_t key = name_key(st, v->meta->name);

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

static Store__Settings *find_settings(const struct jsl_state *st, const char *name)
{
	const struct jsl_order *o = &st->settings;
	uint64_t key = name_key(st, name);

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
	const Store__Settings *settings = find_settings(st, name);

	return settings != NULL ? settings : &defaults;
}

static void drop_settings(struct jsl_state *st, const struct jsl_state_version *of)
{
	Store__Settings *settings = find_settings(st, of->meta->name);

	if (settings == NULL)
		return;
	st->catalog_bytes -= jsl_settings_cost(settings);
	of->owner->function_bytes -= jsl_settings_cost(settings);
	jsl_order_remove(&st->settings, name_key(st, settings->name), settings);
	jsl_store_release(settings);
}

/* @settings may point into the present ones, so the copy comes first. */
int jsl_state_set_settings(struct jsl_state *st, const Store__Settings *settings)
{
	const struct jsl_state_version *v = jsl_state_function(st, settings->name, 0);
	Store__Settings *copy;

	if (v == NULL || !jsl_settings_are_sound(settings))
		return JSL_E_CORRUPT;
	copy = jsl_store_copy(&settings->base);
	if (copy == NULL)
		return -ENOMEM;
	drop_settings(st, v);
	if (jsl_order_add(&st->settings, name_key(st, copy->name), copy) < 0) {
		jsl_store_release(copy);
		return -ENOMEM;
	}
	st->catalog_bytes += jsl_settings_cost(copy);
	v->owner->function_bytes += jsl_settings_cost(copy);
	return 0;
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

int jsl_state_reserve(struct jsl_state *st, struct jsl_state_version *v,
		      uint64_t until_at)
{
	JSL_STORE_SET(v->meta, reserved_until_at, until_at);
	update_charge(v);
	if (jsl_order_add(&st->reserved, name_key(st, v->meta->name), v) < 0)
		return -ENOMEM;
	return jsl_order_add(&st->releases, until_at, v);
}

int jsl_state_add_version(struct jsl_state *st, Store__Version *meta,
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
		return jsl_state_reserve(st, v, meta->reserved_until_at);
	update_charge(v);
	if (!meta->listed)
		return 0;
	v->owner->n_functions += jsl_state_function(st, meta->name, 0) == NULL;
	return jsl_order_add(&st->listed, name_key(st, meta->name), v);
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

void jsl_state_unlist(struct jsl_state *st, struct jsl_state_version *v)
{
	jsl_order_remove(&st->listed, name_key(st, v->meta->name), v);
	v->meta->listed = false;
	jsl_aliases_clear(st, v);
	if (jsl_state_function(st, v->meta->name, 0) == NULL) {
		v->owner->n_functions--;
		if (JSL_RULE(S24_DELETED))
			drop_settings(st, v);
		if (JSL_RULE(S33_DELETED))
			jsl_rows_drop(st, v->meta->name);
	}
	collect_version(st, v);
}

void jsl_state_release(struct jsl_state *st, struct jsl_state_version *v)
{
	jsl_order_remove(&st->reserved, name_key(st, v->meta->name), v);
	jsl_order_remove(&st->releases, v->meta->reserved_until_at, v);
	v->meta->has_reserved_until_at = false;
	collect_version(st, v);
}

/* ---- jobs ---- */

struct jsl_state_job *jsl_state_job(const struct jsl_state *st, ProtobufCBinaryData id)
{
	struct jsl_map_node *n = NULL;

	if (id.len == JSL_STORE_ID_LEN)
		n = jsl_map_get(&st->by_id, jsl_key_bytes(id.data));
	return n != NULL ? jsl_container_of(n, struct jsl_state_job, by_id) : NULL;
}

static size_t prefix_index(const uint8_t *id)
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

	jsl_list_foreach (it, &st->by_prefix[prefix_index(id)]) {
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
static struct jsl_key idempotency_key(uint64_t owner, ProtobufCBinaryData idempotency)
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
		n = jsl_map_get(&st->by_idempotency, idempotency_key(owner, idempotency));
	return n != NULL ? jsl_container_of(n, struct jsl_state_job, by_idempotency)
			 : NULL;
}

/* The state has each text of a job twice: unpacked and packed. */
static uint64_t text_cost(const char *text)
{
	return text != NULL ? 2 * strlen(text) : 0;
}

const Store__Limits *jsl_state_run_limits(const Store__Job *job, uint32_t index)
{
	const Store__Limits *own = job->runs[index]->limits;

	return own != NULL ? own : job->limits;
}

uint64_t jsl_state_job_cost(const Store__Job *job, size_t request_len,
			    struct jsl_blob *const *results)
{
	uint64_t cost =
		JOB_COST + request_len + text_cost(job->label) + text_cost(job->function);

	cost += 2 * (results != NULL && jsl_state_job_ended(job) ? job->summary.len
								 : JSL_STATE_SUMMARY_MAX);
	cost += jsl_retries_cost(job);
	for (size_t i = 0; i < job->n_runs; i++) {
		const Store__Run *run = job->runs[i];

		cost += RUN_COST + text_cost(run->name);
		cost += run->limits != NULL ? RUN_LIMITS_COST : 0;
		cost += results != NULL && jsl_state_run_ended(run)
				? jsl_blob_len(results[i])
				: JSL_STATE_RESULT_MIN;
	}
	return cost;
}

static void free_job(struct jsl_state_job *stored)
{
	for (size_t i = 0; i < stored->job->n_runs; i++)
		jsl_blob_unref(stored->results[i]);
	jsl_blob_unref(stored->packed);
	jsl_blob_unref(stored->request);
	jsl_store_release(stored->job);
	jsl_holds_deinit(&stored->holds);
	jsl_holds_deinit(&stored->outputs);
	free(stored);
}

static bool is_sound(const struct jsl_state *st, const struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	return stored->owner != NULL && job->id.len == JSL_STORE_ID_LEN &&
	       job->n_runs > 0 && job->n_runs <= JSL_STORE_CASES_MAX &&
	       job->priority <= JSL_STORE_PRIORITY_MAX && job->keep_ms <= UINT32_MAX &&
	       jsl_retries_are_sound(job) &&
	       (!job->has_teacher || job->function != NULL) &&
	       jsl_state_job_ended(job) == (stored->n_ended == job->n_runs) &&
	       (jsl_state_job_ended(job) || job->function_number == 0 ||
		stored->function != NULL) &&
	       jsl_state_job(st, job->id) == NULL &&
	       jsl_state_job_by_idempotency(st, job->owner, job->idempotency) == NULL;
}

/* Most requests name no file, and stay packed. */
static int hold_files(struct jsl_state *st, struct jsl_state_job *stored)
{
	jsl_autorelease Store__Request *request = NULL;

	if (!stored->job->names_files || !JSL_RULE(S26_JOB))
		return 0;
	request = jsl_store_unpack(&store__request__descriptor,
				   jsl_store_bytes(stored->request));
	if (request == NULL)
		return JSL_E_CORRUPT;
	return jsl_holds_take(&stored->holds, st, stored->job->owner, request);
}

static void use_function(struct jsl_state *st, struct jsl_state_job *stored)
{
	stored->function = jsl_order_get(&st->versions, stored->job->function_number);
	if (stored->function == NULL)
		return;
	stored->function->n_jobs++;
	stored->function->n_own_jobs += stored->function->owner == stored->owner;
	update_charge(stored->function);
}

/* The teacher's key may be deleted, and gone before the jobs of its students. */
static void count_taught(struct jsl_state *st, const Store__Job *job, int more)
{
	struct jsl_state_owner *teacher =
		job->has_teacher ? jsl_order_get(&st->owners, job->teacher) : NULL;

	if (teacher != NULL)
		teacher->n_taught += (size_t)more;
}

int jsl_state_set_teacher(struct jsl_state *st, struct jsl_state_job *stored,
			  struct jsl_state_owner *teacher)
{
	count_taught(st, stored->job, -1);
	stored->job->teacher = teacher->key->number;
	count_taught(st, stored->job, 1);
	if (stored->packed != NULL) {
		jsl_blob_unref(stored->packed);
		stored->packed = jsl_store_pack(&stored->job->base);
	}
	return jsl_holds_move(&stored->outputs, st, teacher, JSL_STATE_NOT_ITS_OWN);
}

int jsl_state_add_job(struct jsl_state *st, Store__Job *job, ProtobufCBinaryData request,
		      struct jsl_state_job **ret_stored)
{
	struct jsl_state_job *stored =
		calloc(1, sizeof(*stored) + job->n_runs * sizeof(struct jsl_blob *));

	if (stored == NULL ||
	    jsl_order_add(&st->jobs.by_number, job->number, stored) < 0) {
		jsl_store_release(job);
		free(stored);
		return -ENOMEM;
	}
	stored->job = job;
	stored->owner = jsl_order_get(&st->owners, job->owner);
	count_taught(st, job, 1);
	if (!jsl_state_job_ended(job))
		use_function(st, stored);
	for (size_t i = 0; i < job->n_runs; i++)
		stored->n_ended += jsl_state_run_ended(job->runs[i]);
	if (!is_sound(st, stored))
		return JSL_E_CORRUPT;
	jsl_list_push_back(&st->by_prefix[prefix_index(job->id.data)],
			   &stored->by_prefix);
	stored->request = jsl_blob_new(request.data, request.len);
	if (stored->request == NULL ||
	    jsl_map_put(&st->by_id, jsl_key_bytes(job->id.data), &stored->by_id) < 0 ||
	    jsl_order_add(&stored->owner->jobs.by_number, job->number, stored) < 0 ||
	    jsl_order_add(&st->unfinished, job->number, stored) < 0)
		return -ENOMEM;
	*ret_stored = stored;
	if (job->idempotency.len == JSL_STORE_HASH_LEN &&
	    jsl_map_put(&st->by_idempotency,
			idempotency_key(job->owner, job->idempotency),
			&stored->by_idempotency) < 0)
		return -ENOMEM;
	return hold_files(st, stored);
}

/* S32: the size of a student's results would tell what its hidden cases have printed. */
static void update_cost(struct jsl_state *st, struct jsl_state_job *stored)
{
	struct jsl_state_jobs *sums[] = {&st->jobs, &stored->owner->jobs};
	const Store__Job *job = stored->job;
	size_t len = jsl_blob_len(stored->request);
	uint64_t cost = jsl_state_job_cost(job, len, stored->results);
	uint64_t apparent = job->has_teacher && JSL_RULE(S32_BYTES)
				    ? jsl_state_job_cost(job, len, NULL)
				    : cost;

	for (size_t i = 0; i < JSL_COUNT(sums); i++) {
		sums[i]->bytes += cost - stored->cost;
		sums[i]->apparent_bytes += apparent - stored->apparent_cost;
		if (!jsl_state_job_ended(job))
			continue;
		sums[i]->ended_bytes += cost;
		sums[i]->apparent_ended_bytes += apparent;
	}
	stored->cost = cost;
	stored->apparent_cost = apparent;
}

int jsl_state_changed(struct jsl_state *st, struct jsl_state_job *stored,
		      int (*add)(struct jsl_order *o, uint64_t key, void *item))
{
	const Store__Job *job = stored->job;

	update_cost(st, stored);
	if (JSL_RULE(S16))
		jsl_blob_unref(jsl_steal(&stored->packed));
	if (stored->packed == NULL && job->status != JSL_STORE_RUNNING)
		stored->packed = jsl_store_pack(&job->base);
	if (!jsl_state_job_ended(job))
		return 0;
	jsl_order_remove(&st->unfinished, job->number, stored);
	if (stored->function != NULL) {
		stored->function->n_jobs--;
		stored->function->n_own_jobs -= stored->function->owner == stored->owner;
		collect_version(st, stored->function);
		stored->function = NULL;
	}
	if (add(&st->jobs.by_end_seq, job->end_seq, stored) < 0 ||
	    add(&stored->owner->jobs.by_end_seq, job->end_seq, stored) < 0)
		return -ENOMEM;
	return add(&st->expiries, job->ended_at + job->keep_ms, stored);
}

void jsl_state_set_pending_delete(struct jsl_state *st, struct jsl_state_job *stored,
				  bool pending)
{
	if (pending && !stored->pending_delete) {
		st->jobs.pending_delete_bytes += stored->cost;
		stored->owner->jobs.pending_delete_bytes += stored->cost;
	} else if (!pending && stored->pending_delete) {
		st->jobs.pending_delete_bytes -= stored->cost;
		stored->owner->jobs.pending_delete_bytes -= stored->cost;
	}
	stored->pending_delete = pending;
}

static void unlink_job(struct jsl_state_jobs *jobs, const struct jsl_state_job *stored)
{
	jsl_order_remove(&jobs->by_number, stored->job->number, stored);
	jsl_order_remove(&jobs->by_end_seq, stored->job->end_seq, stored);
	jobs->bytes -= stored->cost;
	jobs->ended_bytes -= stored->cost;
	jobs->apparent_bytes -= stored->apparent_cost;
	jobs->apparent_ended_bytes -= stored->apparent_cost;
}

void jsl_state_remove_job(struct jsl_state *st, struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	assert(jsl_state_job_ended(job));
	jsl_state_set_pending_delete(st, stored, false);
	count_taught(st, job, -1);
	unlink_job(&st->jobs, stored);
	unlink_job(&stored->owner->jobs, stored);
	jsl_order_remove(&st->expiries, job->ended_at + job->keep_ms, stored);
	jsl_map_remove(&st->by_id, &stored->by_id);
	jsl_list_remove(&stored->by_prefix);
	if (job->idempotency.len == JSL_STORE_HASH_LEN)
		jsl_map_remove(&st->by_idempotency, &stored->by_idempotency);
	jsl_holds_release(&stored->holds, st);
	jsl_collected_release(st, stored);
	jsl_state_collect_owner(st, stored->owner);
	free_job(stored);
}

/* ---- the whole state ---- */

int jsl_state_init(struct jsl_state *st, uint64_t seed)
{
	Store__ApiKey *admin = malloc(sizeof(*admin));

	*st = (struct jsl_state){.format = JSL_STORE_FORMAT_0_2, .seed = seed};
	jsl_map_init(&st->by_id, seed);
	jsl_map_init(&st->by_idempotency, seed);
	for (size_t i = 0; i < JSL_STATE_PREFIXES; i++)
		jsl_list_init(&st->by_prefix[i]);
	jsl_state_listings_init(st);
	if (admin == NULL)
		return -ENOMEM;
	store__api_key__init(admin);
	return jsl_state_add_key(st, admin);
}

void jsl_state_deinit(struct jsl_state *st)
{
	struct jsl_order *orders[] = {
		&st->jobs.by_number, &st->jobs.by_end_seq, &st->unfinished,
		&st->expiries,	     &st->owners,	   &st->by_key_name,
		&st->by_key_hash,    &st->versions,	   &st->listed,
		&st->reserved,	     &st->releases,	   &st->settings};

	for (size_t i = 0; i < st->jobs.by_number.n; i++)
		free_job(jsl_order_at(&st->jobs.by_number, i));
	for (size_t i = 0; i < st->versions.n; i++)
		free_version(jsl_order_at(&st->versions, i));
	for (size_t i = 0; i < st->owners.n; i++)
		free_owner(jsl_order_at(&st->owners, i));
	for (size_t i = 0; i < st->settings.n; i++)
		jsl_store_release(jsl_order_at(&st->settings, i));
	for (size_t i = 0; i < JSL_COUNT(orders); i++)
		jsl_order_deinit(orders[i]);
	jsl_map_deinit(&st->by_id);
	jsl_map_deinit(&st->by_idempotency);
	jsl_state_listings_deinit(st);
	jsl_rows_deinit(st);
}

static void check_jobs(const struct jsl_state_jobs *jobs)
{
	uint64_t bytes = 0, ended = 0, pending_delete = 0;
	uint64_t apparent = 0, apparent_ended = 0;

	for (size_t i = 0; i < jobs->by_number.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&jobs->by_number, i);

		assert(jsl_state_job_ended(stored->job) ==
		       (stored->n_ended == stored->job->n_runs));
		bytes += stored->cost;
		apparent += stored->apparent_cost;
	}
	for (size_t i = 0; i < jobs->by_end_seq.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&jobs->by_end_seq, i);

		assert(stored->job->end_seq <= jsl_order_key(&jobs->by_end_seq, i + 1));
		ended += stored->cost;
		apparent_ended += stored->apparent_cost;
		pending_delete += stored->pending_delete ? stored->cost : 0;
	}
	assert(bytes == jobs->bytes && ended == jobs->ended_bytes);
	assert(apparent == jobs->apparent_bytes);
	assert(apparent_ended == jobs->apparent_ended_bytes);
	assert(pending_delete == jobs->pending_delete_bytes);
}

static void check_catalog(const struct jsl_state *st)
{
	uint64_t bytes = (st->owners.n - 1) * JSL_STATE_KEY_COST, charges = 0;

	for (size_t i = 0; i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);
		uint64_t aliases = v->meta->n_aliases * JSL_STATE_ALIAS_COST;

		bytes += jsl_state_version_cost(jsl_blob_len(v->packed)) + aliases;
		charges += v->charge + aliases;
	}
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		charges -= owner->function_bytes;
	}
	for (size_t i = 0; i < st->settings.n; i++) {
		const Store__Settings *settings = jsl_order_at(&st->settings, i);

		assert(jsl_state_function(st, settings->name, 0) != NULL);
		bytes += jsl_settings_cost(settings);
		charges += jsl_settings_cost(settings);
	}
	assert(bytes == st->catalog_bytes && charges == 0);
	assert(st->reserved.n == st->releases.n);
}

void jsl_state_check(const struct jsl_state *st)
{
	check_catalog(st);
	jsl_state_listings_check(st);
	jsl_rows_check(st);
	check_jobs(&st->jobs);
	for (size_t i = 0; i < st->owners.n; i++) {
		const struct jsl_state_owner *owner = jsl_order_at(&st->owners, i);

		check_jobs(&owner->jobs);
	}
	assert(st->by_id.count == st->jobs.by_number.n);
	assert(st->unfinished.n + st->expiries.n == st->by_id.count);
	assert(st->expiries.n == st->jobs.by_end_seq.n);
	assert(st->by_key_name.n == st->by_key_hash.n);
}
