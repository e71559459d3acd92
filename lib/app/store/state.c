/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The tables of the state; see state.h. The orders by number own the objects. A cost is
 * about the memory of an object, and above its size in a snapshot.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/list.h"
#include "app/store/state.h"
#include "base/util.h"

enum { JOB_COST = 896, RUN_COST = 320, VERSION_COST = 2048 };

/* FNV-1a. No key of an order may be UINT64_MAX. */
static uint64_t hash_of(const struct jsl_state *st, const void *data, size_t len)
{
	const uint8_t *bytes = data;
	uint64_t hash = st->seed;

	for (size_t i = 0; i < len; i++)
		hash = (hash ^ bytes[i]) * UINT64_C(0x100000001b3);
	return hash >> 1;
}

static uint64_t name_key(const struct jsl_state *st, const char *name)
{
	return hash_of(st, name, strlen(name));
}

/* ---- keys ---- */

struct jsl_state_client *jsl_state_key_named(const struct jsl_state *st, const char *name)
{
	const struct jsl_order *o = &st->key_names;
	uint64_t key = name_key(st, name);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		struct jsl_state_client *c = jsl_order_at(o, i);

		if (strcmp(c->key->name, name) == 0)
			return c;
	}
	return NULL;
}

struct jsl_state_client *jsl_state_key_hashed(const struct jsl_state *st,
					      ProtobufCBinaryData hash)
{
	const struct jsl_order *o = &st->key_hashes;
	uint64_t key = hash_of(st, hash.data, hash.len);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		struct jsl_state_client *c = jsl_order_at(o, i);

		if (jsl_store_same(c->key->hash, hash))
			return c;
	}
	return NULL;
}

static void free_client(struct jsl_state_client *c)
{
	jsl_order_deinit(&c->jobs.by_number);
	jsl_order_deinit(&c->jobs.by_mark);
	jsl_store_release(c->key);
	free(c);
}

int jsl_state_add_key(struct jsl_state *st, Store__ApiKey *key)
{
	struct jsl_state_client *c = calloc(1, sizeof(*c));

	if (c == NULL || jsl_order_add(&st->clients, key->number, c) < 0) {
		jsl_store_release(key);
		free(c);
		return -ENOMEM;
	}
	c->key = key;
	c->jobs.missed = key->missed;
	if (key->share == 0 || jsl_order_get(&st->clients, key->number) != c ||
	    (key->has_hash && key->hash.len != JSL_STORE_HASH_LEN))
		return JSL_E_CORRUPT;
	st->catalog_bytes += key->number != 0 ? JSL_STATE_KEY_COST : 0;
	if (!key->has_hash)
		return 0;
	if (jsl_order_add(&st->key_names, name_key(st, key->name), c) < 0)
		return -ENOMEM;
	return jsl_order_add(&st->key_hashes, hash_of(st, key->hash.data, key->hash.len),
			     c);
}

static void collect_client(struct jsl_state *st, struct jsl_state_client *c)
{
	if (!jsl_state_is_revoked(c) || c->jobs.by_number.n > 0 || c->n_versions > 0)
		return;
	jsl_order_remove(&st->clients, c->key->number, c);
	st->catalog_bytes -= JSL_STATE_KEY_COST;
	free_client(c);
}

void jsl_state_revoke(struct jsl_state *st, struct jsl_state_client *c)
{
	Store__ApiKey *key = c->key;

	jsl_order_remove(&st->key_names, name_key(st, key->name), c);
	jsl_order_remove(&st->key_hashes, hash_of(st, key->hash.data, key->hash.len), c);
	key->has_hash = false;
	collect_client(st, c);
}

/* ---- functions ---- */

struct jsl_state_version *jsl_state_function(const struct jsl_state *st, const char *name,
					     uint64_t version)
{
	const struct jsl_order *o = &st->listed;
	struct jsl_state_version *found = NULL;
	uint64_t key = name_key(st, name);

	for (size_t i = jsl_order_rank(o, key); jsl_order_key(o, i) == key; i++) {
		struct jsl_state_version *v = jsl_order_at(o, i);

		if (strcmp(v->record->name, name) == 0 &&
		    (version == 0 || v->record->version == version))
			found = v;
	}
	return found;
}

size_t jsl_state_count_functions(const struct jsl_state *st)
{
	size_t n = 0;

	for (size_t i = 0; i < st->listed.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->listed, i);

		n += jsl_state_function(st, v->record->name, 0) == v;
	}
	return n;
}

uint64_t jsl_state_version_cost(size_t request_len)
{
	return VERSION_COST + 2 * (uint64_t)request_len;
}

static void free_version(struct jsl_state_version *v)
{
	jsl_store_release(v->record);
	jsl_store_release(v->request);
	jsl_blob_unref(v->packed);
	free(v);
}

int jsl_state_add_version(struct jsl_state *st, Store__Version *record,
			  ProtobufCBinaryData request)
{
	struct jsl_state_version *v = calloc(1, sizeof(*v));

	if (v == NULL || jsl_order_add(&st->versions, record->number, v) < 0) {
		jsl_store_release(record);
		free(v);
		return -ENOMEM;
	}
	v->record = record;
	v->owner = jsl_order_get(&st->clients, record->client);
	v->packed = jsl_blob_new(request.data, request.len);
	v->request = jsl_store_unpack(&store__request__descriptor, request);
	if (v->packed == NULL)
		return -ENOMEM;
	if (v->owner == NULL || v->request == NULL)
		return JSL_E_CORRUPT;
	v->owner->n_versions++;
	st->catalog_bytes += jsl_state_version_cost(request.len);
	return record->listed ? jsl_order_add(&st->listed, name_key(st, record->name), v)
			      : 0;
}

static void collect_version(struct jsl_state *st, struct jsl_state_version *v)
{
	if (v->record->listed || v->n_jobs > 0)
		return;
	jsl_order_remove(&st->versions, v->record->number, v);
	st->catalog_bytes -= jsl_state_version_cost(jsl_blob_len(v->packed));
	v->owner->n_versions--;
	collect_client(st, v->owner);
	free_version(v);
}

void jsl_state_unlist(struct jsl_state *st, struct jsl_state_version *v)
{
	jsl_order_remove(&st->listed, name_key(st, v->record->name), v);
	v->record->listed = false;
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

/* Each client has Idempotency-Keys of its own. */
static struct jsl_key repeat_key(uint64_t client, ProtobufCBinaryData idempotency)
{
	struct jsl_key key = jsl_key_bytes(idempotency.data);

	key.lo ^= client;
	return key;
}

struct jsl_state_job *jsl_state_repeated(const struct jsl_state *st, uint64_t client,
					 ProtobufCBinaryData idempotency)
{
	struct jsl_map_node *n = NULL;

	if (idempotency.len == JSL_STORE_HASH_LEN)
		n = jsl_map_get(&st->by_idempotency, repeat_key(client, idempotency));
	return n != NULL ? jsl_container_of(n, struct jsl_state_job, by_idempotency)
			 : NULL;
}

/* A text of the record is there twice: unpacked and packed. */
static uint64_t text_cost(const char *text)
{
	return text != NULL ? 2 * strlen(text) : 0;
}

uint64_t jsl_state_job_cost(const Store__Job *record, size_t request_len,
			    struct jsl_blob *const *results)
{
	uint64_t cost = JOB_COST + request_len + text_cost(record->label) +
			text_cost(record->function);

	cost += 2 * (record->mark != 0 ? record->summary.len : JSL_STATE_SUMMARY_MAX);
	for (size_t i = 0; i < record->n_runs; i++) {
		const Store__Run *run = record->runs[i];

		cost += RUN_COST + text_cost(run->name);
		cost += results != NULL && run->order != 0 ? jsl_blob_len(results[i])
							   : JSL_STATE_RESULT_MIN;
	}
	return cost;
}

static void free_job(struct jsl_state_job *job)
{
	for (size_t i = 0; i < job->record->n_runs; i++)
		jsl_blob_unref(job->results[i]);
	jsl_blob_unref(job->packed);
	jsl_blob_unref(job->request);
	jsl_store_release(job->record);
	free(job);
}

static bool is_sound(const struct jsl_state *st, const struct jsl_state_job *job)
{
	const Store__Job *r = job->record;

	return job->owner != NULL && r->id.len == JSL_STORE_ID_LEN && r->n_runs > 0 &&
	       r->n_runs <= JSL_STORE_CASES_MAX &&
	       r->priority <= JSL_STORE_PRIORITY_MAX && r->keep_ms <= UINT32_MAX &&
	       (r->mark != 0) == (job->n_ended == r->n_runs) &&
	       (r->mark != 0 || r->program == 0 || job->program != NULL) &&
	       jsl_state_job(st, r->id) == NULL &&
	       jsl_state_repeated(st, r->client, r->idempotency) == NULL;
}

int jsl_state_add_job(struct jsl_state *st, Store__Job *record,
		      ProtobufCBinaryData request, struct jsl_state_job **ret_job)
{
	struct jsl_state_job *job =
		calloc(1, sizeof(*job) + record->n_runs * sizeof(struct jsl_blob *));

	if (job == NULL || jsl_order_add(&st->jobs.by_number, record->number, job) < 0) {
		jsl_store_release(record);
		free(job);
		return -ENOMEM;
	}
	job->record = record;
	job->owner = jsl_order_get(&st->clients, record->client);
	if (record->mark == 0)
		job->program = jsl_order_get(&st->versions, record->program);
	if (job->program != NULL)
		job->program->n_jobs++;
	for (size_t i = 0; i < record->n_runs; i++)
		job->n_ended += record->runs[i]->order != 0;
	if (!is_sound(st, job))
		return JSL_E_CORRUPT;
	job->request = jsl_blob_new(request.data, request.len);
	if (job->request == NULL ||
	    jsl_map_put(&st->by_id, jsl_key_bytes(record->id.data), &job->by_id) < 0 ||
	    jsl_order_add(&job->owner->jobs.by_number, record->number, job) < 0 ||
	    jsl_order_add(&st->unfinished, record->number, job) < 0)
		return -ENOMEM;
	*ret_job = job;
	if (record->idempotency.len != JSL_STORE_HASH_LEN)
		return 0;
	return jsl_map_put(&st->by_idempotency,
			   repeat_key(record->client, record->idempotency),
			   &job->by_idempotency);
}

int jsl_state_changed(struct jsl_state *st, struct jsl_state_job *job,
		      int (*add)(struct jsl_order *o, uint64_t key, void *item))
{
	const Store__Job *r = job->record;
	uint64_t cost = jsl_state_job_cost(r, jsl_blob_len(job->request), job->results);

	st->jobs.bytes += cost - job->cost;
	job->owner->jobs.bytes += cost - job->cost;
	job->cost = cost;
	jsl_blob_unref(job->packed);
	job->packed = r->status != JSL_STORE_RUNNING ? jsl_store_pack(&r->base) : NULL;
	if (r->mark == 0)
		return 0;
	st->jobs.ended_bytes += cost;
	job->owner->jobs.ended_bytes += cost;
	jsl_order_remove(&st->unfinished, r->number, job);
	if (job->program != NULL) {
		job->program->n_jobs--;
		collect_version(st, job->program);
		job->program = NULL;
	}
	if (add(&st->jobs.by_mark, r->mark, job) < 0 ||
	    add(&job->owner->jobs.by_mark, r->mark, job) < 0)
		return -ENOMEM;
	return add(&st->expiries, r->ended_at + r->keep_ms, job);
}

void jsl_state_set_doomed(struct jsl_state *st, struct jsl_state_job *job, bool doomed)
{
	uint64_t change = (doomed ? job->cost : 0) - (job->doomed ? job->cost : 0);

	st->jobs.doomed_bytes += change;
	job->owner->jobs.doomed_bytes += change;
	job->doomed = doomed;
}

static void leave(struct jsl_state_jobs *jobs, const struct jsl_state_job *job)
{
	jsl_order_remove(&jobs->by_number, job->record->number, job);
	jsl_order_remove(&jobs->by_mark, job->record->mark, job);
	jobs->bytes -= job->cost;
	jobs->ended_bytes -= job->cost;
}

void jsl_state_remove_job(struct jsl_state *st, struct jsl_state_job *job)
{
	const Store__Job *r = job->record;

	assert(r->mark != 0);
	jsl_state_set_doomed(st, job, false);
	leave(&st->jobs, job);
	leave(&job->owner->jobs, job);
	jsl_order_remove(&st->expiries, r->ended_at + r->keep_ms, job);
	jsl_map_remove(&st->by_id, &job->by_id);
	if (r->idempotency.len == JSL_STORE_HASH_LEN)
		jsl_map_remove(&st->by_idempotency, &job->by_idempotency);
	collect_client(st, job->owner);
	free_job(job);
}

/* ---- the whole ---- */

int jsl_state_init(struct jsl_state *st, uint64_t seed)
{
	Store__ApiKey *administrators = malloc(sizeof(*administrators));

	*st = (struct jsl_state){.format = JSL_STORE_FORMAT_0_2, .seed = seed};
	jsl_map_init(&st->by_id, seed);
	jsl_map_init(&st->by_idempotency, seed);
	if (administrators == NULL)
		return -ENOMEM;
	store__api_key__init(administrators);
	return jsl_state_add_key(st, administrators);
}

void jsl_state_deinit(struct jsl_state *st)
{
	struct jsl_order *orders[] = {
		&st->jobs.by_number, &st->jobs.by_mark, &st->unfinished,
		&st->expiries,	     &st->clients,	&st->key_names,
		&st->key_hashes,     &st->versions,	&st->listed};

	for (size_t i = 0; i < st->jobs.by_number.n; i++)
		free_job(jsl_order_at(&st->jobs.by_number, i));
	for (size_t i = 0; i < st->versions.n; i++)
		free_version(jsl_order_at(&st->versions, i));
	for (size_t i = 0; i < st->clients.n; i++)
		free_client(jsl_order_at(&st->clients, i));
	for (size_t i = 0; i < JSL_COUNT(orders); i++)
		jsl_order_deinit(orders[i]);
	jsl_map_deinit(&st->by_id);
	jsl_map_deinit(&st->by_idempotency);
}

static void check_jobs(const struct jsl_state_jobs *jobs)
{
	uint64_t bytes = 0, ended = 0, doomed = 0;

	for (size_t i = 0; i < jobs->by_number.n; i++) {
		const struct jsl_state_job *job = jsl_order_at(&jobs->by_number, i);

		assert((job->record->mark != 0) == (job->n_ended == job->record->n_runs));
		bytes += job->cost;
	}
	for (size_t i = 0; i < jobs->by_mark.n; i++) {
		const struct jsl_state_job *job = jsl_order_at(&jobs->by_mark, i);

		assert(job->record->mark <= jsl_order_key(&jobs->by_mark, i + 1));
		ended += job->cost;
		doomed += job->doomed ? job->cost : 0;
	}
	assert(bytes == jobs->bytes && ended == jobs->ended_bytes);
	assert(doomed == jobs->doomed_bytes);
}

void jsl_state_check(const struct jsl_state *st)
{
	check_jobs(&st->jobs);
	for (size_t i = 0; i < st->clients.n; i++)
		check_jobs(&((struct jsl_state_client *)jsl_order_at(&st->clients, i))
				    ->jobs);
	assert(st->by_id.count == st->jobs.by_number.n);
	assert(st->unfinished.n + st->expiries.n == st->by_id.count);
	assert(st->expiries.n == st->jobs.by_mark.n);
	assert(st->key_names.n == st->key_hashes.n);
}
