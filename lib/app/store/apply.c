/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The commands of the store. Each may come twice, and after others that its leader did
 * not know of, so each checks the state itself (S1). What a command does never changes:
 * logs of earlier releases are applied again at each start (S17).
 */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "app/store/results.h"
#include "app/store/state.h"

static int refuse(struct jsl_state_effect *e, Store__Code code)
{
	e->code = code;
	return 0;
}

/* ---- jobs ---- */

bool jsl_state_is_repeat(const struct jsl_state *st, const Store__Job *record,
			 ProtobufCBinaryData request, struct jsl_state_effect *ret_effect)
{
	struct jsl_state_job *job = jsl_state_job(st, record->id);

	if (job == NULL)
		job = jsl_state_repeated(st, record->client, record->idempotency);
	if (job == NULL)
		return false;
	if (job->record->client == record->client &&
	    jsl_store_same(jsl_store_bytes(job->request), request))
		*ret_effect = (struct jsl_state_effect){.job = job};
	else
		*ret_effect = (struct jsl_state_effect){.code = STORE__CODE__KEY_REUSED};
	return true;
}

static bool may_act(const struct jsl_state *st, uint64_t client)
{
	const struct jsl_state_client *c = jsl_order_get(&st->clients, client);

	return c != NULL && !jsl_state_is_revoked(c);
}

static int submit(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	int r;

	if (c->job == NULL || c->job->mark != 0 || c->job->ended_at != 0)
		return JSL_E_CORRUPT;
	if (!may_act(st, c->job->client))
		return refuse(e, STORE__CODE__NO_KEY);
	if (jsl_state_is_repeat(st, c->job, c->request, e))
		return 0;
	if (c->job->program != 0 && jsl_order_get(&st->versions, c->job->program) == NULL)
		return refuse(e, STORE__CODE__NOT_FOUND);
	c->job->number = ++st->number;
	r = jsl_state_add_job(st, jsl_steal(&c->job), c->request, &e->job);
	e->created = true;
	return r < 0 ? r : jsl_state_changed(st, e->job, jsl_order_add);
}

/* The job of STARTED or END; NULL if it has ended, or its run has. */
static struct jsl_state_job *find_open(const struct jsl_state *st,
				       const Store__Command *c)
{
	struct jsl_state_job *job = c->n_ids == 1 ? jsl_state_job(st, c->ids[0]) : NULL;

	if (job == NULL || (c->run != NULL && c->run->index >= job->record->n_runs))
		return NULL;
	if (c->run != NULL && job->record->runs[c->run->index]->order != 0)
		return NULL;
	return job->record->mark == 0 ? job : NULL;
}

/* S11: readers tell the executions of a job apart by `started`. */
static void note_start(Store__Job *job, const Store__Command *c)
{
	const Store__Start *start = c->run->start;
	Store__Run *run = job->runs[c->run->index];

	run->start->deaths = start->deaths;
	if (jsl_state_same_start(run->start, start))
		return;
	run->start->worker = start->worker;
	run->start->boot = start->boot;
	run->start->epoch = start->epoch;
	run->start->attempt = start->attempt;
	run->queued_ms = c->now_at > job->ready_at ? c->now_at - job->ready_at : 0;
	run->status = job->status = JSL_STORE_RUNNING;
	if (!job->with_cases || job->started == 0)
		job->started = c->wall > job->started ? c->wall : job->started + 1;
}

static int started(struct jsl_state *st, const Store__Command *c,
		   struct jsl_state_effect *e)
{
	if (c->run == NULL)
		return JSL_E_CORRUPT;
	e->job = find_open(st, c);
	if (e->job == NULL)
		return 0;
	note_start(e->job->record, c);
	return jsl_state_changed(st, e->job, jsl_order_add);
}

/* Ends the runs from @from to before @to that have not ended. Takes @result. */
static int end_runs(struct jsl_state_job *job, size_t from, size_t to, uint32_t status,
		    struct jsl_blob *result)
{
	if (result == NULL)
		return -ENOMEM;
	for (size_t i = from; i < to; i++) {
		Store__Run *run = job->record->runs[i];

		if (run->order != 0)
			continue;
		run->status = status;
		run->order = ++job->n_ended;
		job->results[i] = jsl_blob_ref(result);
	}
	jsl_blob_unref(result);
	return 0;
}

static int end_job(struct jsl_state *st, struct jsl_state_job *job,
		   const Store__Command *c)
{
	Store__Job *r = job->record;
	jsl_autounref struct jsl_blob *summary =
		jsl_results_summary(r, job->results, JSL_STATE_SUMMARY_MAX);
	ProtobufCBinaryData copy = {jsl_blob_len(summary), NULL};

	if (summary == NULL || (copy.data = malloc(copy.len + 1)) == NULL)
		return -ENOMEM;
	memcpy(copy.data, jsl_blob_data(summary), copy.len);
	free(r->summary.data);
	JSL_STORE_SET(r, summary, copy);
	r->status = JSL_STATUS_OK;
	for (size_t i = 0; i < r->n_runs && r->status == JSL_STATUS_OK; i++)
		r->status = r->runs[i]->status;
	r->mark = ++st->mark;
	r->ended = c->wall > r->started ? c->wall : r->started;
	r->ended_at = c->now_at;
	return 0;
}

static int end(struct jsl_state *st, const Store__Command *c, struct jsl_state_effect *e)
{
	struct jsl_state_job *job = e->job = find_open(st, c);
	const Store__Run *run = c->run;
	size_t rest = run != NULL ? (size_t)run->index + 1 : 0;
	int r = 0;

	if (job == NULL)
		return 0;
	if (run != NULL) {
		note_start(job->record, c);
		job->record->output_bytes += c->output_bytes;
		r = end_runs(job, run->index, rest, run->status,
			     jsl_blob_new(run->result.data, run->result.len));
	}
	if (r == 0 && c->has_rest)
		r = end_runs(job, rest, job->record->n_runs, c->rest,
			     jsl_results_plain(c->rest));
	if (r == 0 && job->n_ended == job->record->n_runs)
		r = end_job(st, job, c);
	return r < 0 ? r : jsl_state_changed(st, job, jsl_order_add);
}

static void note_missed(struct jsl_state_jobs *jobs, const struct jsl_state_job *job)
{
	if (job->record->mark > jobs->missed)
		jobs->missed = job->record->mark;
}

static int delete_jobs(struct jsl_state *st, const Store__Command *c)
{
	for (size_t i = 0; i < c->n_ids; i++) {
		struct jsl_state_job *job = jsl_state_job(st, c->ids[i]);

		if (job == NULL || job->record->mark == 0)
			continue;
		if (c->unasked) {
			note_missed(&st->jobs, job);
			note_missed(&job->owner->jobs, job);
		}
		jsl_state_remove_job(st, job);
	}
	return 0;
}

/* ---- functions ---- */

static bool is_foreign(const struct jsl_state_version *v, uint64_t client)
{
	return v != NULL && client != 0 && v->record->client != client;
}

static int add_version(struct jsl_state *st, Store__Command *c,
		       const struct jsl_state_version *last)
{
	Store__Version *v = malloc(sizeof(*v));

	if (v == NULL)
		return -ENOMEM;
	store__version__init(v);
	v->name = jsl_steal(&c->name);
	v->version = last != NULL ? last->record->version + 1 : 1;
	v->number = ++st->number;
	v->client = last != NULL ? last->record->client : c->client;
	v->created = c->wall;
	v->id = c->ids[--c->n_ids];
	v->listed = true;
	return jsl_state_add_version(st, v, c->request);
}

/* The version that the same question has stored before, or NULL. */
static struct jsl_state_version *find_stored(const struct jsl_state *st,
					     const Store__Command *c)
{
	struct jsl_state_version *v = jsl_state_function(st, c->name, 0);

	while (v != NULL && !jsl_store_same(v->record->id, c->ids[0]))
		v = v->record->version > 1
			    ? jsl_state_function(st, c->name, v->record->version - 1)
			    : NULL;
	return v;
}

static int put_function(struct jsl_state *st, Store__Command *c,
			struct jsl_state_effect *e)
{
	struct jsl_state_version *last, *oldest = NULL;
	int r;

	if (c->name == NULL || c->n_ids != 1)
		return JSL_E_CORRUPT;
	if (!may_act(st, c->client))
		return refuse(e, STORE__CODE__NO_KEY);
	last = jsl_state_function(st, c->name, 0);
	if (is_foreign(last, c->client))
		return refuse(e, STORE__CODE__FORBIDDEN);
	e->version = find_stored(st, c);
	e->created = e->version != NULL;
	if (!e->created && last != NULL &&
	    jsl_store_same(jsl_store_bytes(last->packed), c->request))
		e->version = last;
	if (e->version != NULL)
		return 0;
	if (last != NULL && last->record->version >= JSL_STORE_VERSIONS_MAX)
		oldest = jsl_state_function(
			st, c->name, last->record->version + 1 - JSL_STORE_VERSIONS_MAX);
	r = add_version(st, c, last);
	if (r == 0 && oldest != NULL)
		jsl_state_unlist(st, oldest);
	e->version = jsl_order_get(&st->versions, st->number);
	e->created = true;
	return r;
}

static int delete_function(struct jsl_state *st, const Store__Command *c,
			   struct jsl_state_effect *e)
{
	struct jsl_state_version *v;

	if (c->name == NULL)
		return JSL_E_CORRUPT;
	if (is_foreign(jsl_state_function(st, c->name, 0), c->client))
		return refuse(e, STORE__CODE__FORBIDDEN);
	while ((v = jsl_state_function(st, c->name, 0)) != NULL)
		jsl_state_unlist(st, v);
	return 0;
}

/* ---- keys ---- */

static void change_key(Store__ApiKey *key, Store__ApiKey *by)
{
	if (by->has_share)
		JSL_STORE_SET(key, share, by->share);
	if (by->has_running)
		JSL_STORE_SET(key, running, by->running);
	if (by->has_waiting)
		JSL_STORE_SET(key, waiting, by->waiting);
	if (by->has_per_minute)
		JSL_STORE_SET(key, per_minute, by->per_minute);
	if (by->limits != NULL) {
		jsl_store_release(key->limits);
		key->limits = jsl_steal(&by->limits);
	}
}

static int put_key(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	int r;

	if (c->key == NULL || c->key->share == 0 || !c->key->has_hash ||
	    c->key->has_missed)
		return JSL_E_CORRUPT;
	e->client = jsl_state_key_named(st, c->key->name);
	if (e->client != NULL) {
		e->created = jsl_store_same(e->client->key->hash, c->key->hash);
		change_key(e->client->key, c->key);
		return 0;
	}
	c->key->number = ++st->number;
	c->key->created = c->wall;
	r = jsl_state_add_key(st, jsl_steal(&c->key));
	e->client = jsl_order_get(&st->clients, st->number);
	e->created = true;
	return r;
}

static int delete_key(struct jsl_state *st, const Store__Command *c,
		      struct jsl_state_effect *e)
{
	struct jsl_state_client *client;

	if (c->name == NULL)
		return JSL_E_CORRUPT;
	client = jsl_state_key_named(st, c->name);
	if (client == NULL)
		return 0;
	e->revoked = client->key->number;
	memcpy(e->hash, client->key->hash.data, sizeof(e->hash));
	jsl_state_revoke(st, client);
	return 0;
}

/* ---- the whole ---- */

static int raise_format(struct jsl_state *st, const Store__Command *c)
{
	if (c->format > JSL_STORE_FORMAT)
		return JSL_E_VERSION;
	if (c->format > st->format)
		st->format = c->format;
	return 0;
}

int jsl_state_apply(struct jsl_state *st, Store__Command *c,
		    struct jsl_state_effect *ret_effect)
{
	*ret_effect = (struct jsl_state_effect){0};
	if (c->now_at > INT64_MAX)
		return JSL_E_CORRUPT;
	if (c->now_at > st->now_at)
		st->now_at = c->now_at;
	switch (c->kind) {
	case STORE__COMMAND__KIND__TIME: return 0;
	case STORE__COMMAND__KIND__SUBMIT: return submit(st, c, ret_effect);
	case STORE__COMMAND__KIND__STARTED: return started(st, c, ret_effect);
	case STORE__COMMAND__KIND__END: return end(st, c, ret_effect);
	case STORE__COMMAND__KIND__DELETE: return delete_jobs(st, c);
	case STORE__COMMAND__KIND__PUT_FUNCTION: return put_function(st, c, ret_effect);
	case STORE__COMMAND__KIND__DELETE_FUNCTION:
		return delete_function(st, c, ret_effect);
	case STORE__COMMAND__KIND__PUT_KEY: return put_key(st, c, ret_effect);
	case STORE__COMMAND__KIND__DELETE_KEY: return delete_key(st, c, ret_effect);
	case STORE__COMMAND__KIND__FORMAT: return raise_format(st, c);
	default: return JSL_E_VERSION;
	}
}
