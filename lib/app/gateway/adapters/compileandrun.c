/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * POST /compileandrun. A request is answered by the first of these that applies:
 *
 *  1. its Idempotency-Key was used before: the answer of that request;
 *  2. the cache has the answer of an identical request;
 *  3. an identical request is in flight: both wait for the same job;
 *  4. otherwise a new job runs.
 *
 * When several requests wait for one job, the first gets Cached-Response: false and the
 * others get true.
 *
 * The job of a client with a key is a CALL to the store, which applies the key's quotas,
 * share and limits. Such a client shares answers and flights with no other key.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "app/gateway/answer.h"
#include "app/gateway/gateway_int.h"
#include "app/gateway/adapters/job_body.h"
#include "app/gateway/parse/program.h"
#include "app/gateway/request.h"
#include "app/gateway/worker_jdks.h"

#define RETRY_FULL "1" /* seconds */

static_assert(JSL_STORE_REQUEST_MAX == 7680u << 10, "a text below names this limit");

/* A job that has not ended, with the requests that wait for it. */
struct flight {
	struct jsl_map_node node; /* in the gateway's flights */
	struct jsl_gateway *gateway;
	struct jsl_cache_key key;
	struct jsl_list waiters; /* of struct waiter, the first request first */
	struct jsl_list keys;	 /* of struct jsl_idempotency_key, without an answer */
	struct jsl_queue_id job;
	struct jsl_store_rpc *call; /* instead of the job, for a key */
	uint64_t generation;	    /* of the cache when the job was submitted */
	char *why; /* the encoding of a source is wrong; see struct jsl_program */
};

/* The program of a request, with its keys. */
struct wanted {
	const struct jsl_http_req *req;
	struct jsl_spec spec;
	struct jsl_cache_key key;	      /* the same for identical requests */
	struct jsl_cache_key idempotency_key; /* its hash, if there is one */
	bool has_idempotency_key;
	const char *why; /* see struct jsl_program */
};

struct waiter {
	struct jsl_list node;
	struct flight *flight;
	struct jsl_http_req *req;
	bool json;
};

static void refuse(struct jsl_http_req *req, int code, const char *text)
{
	jsl_http_set(req, "Cached-Response", "false");
	if (code == 503)
		jsl_http_set(req, "Retry-After", RETRY_FULL);
	jsl_http_reply_text(req, code, text);
}

static void settle_keys(struct jsl_gateway *g, struct jsl_list *keys,
			struct jsl_answer *a)
{
	jsl_list_foreach_safe (it, keys)
		jsl_idempotency_settle(
			&g->idempotency,
			jsl_container_of(it, struct jsl_idempotency_key, list), a);
}

/* Later requests can no longer join the flight. Its Idempotency-Keys get the answer @a;
 * without one they are forgotten. */
static void land(struct flight *f, struct jsl_answer *a)
{
	jsl_map_remove(&f->gateway->flights, &f->node);
	settle_keys(f->gateway, &f->keys, a);
}

static void flight_free(struct flight *f)
{
	free(f->why);
	free(f);
}

/* A client has closed its connection. Nobody else waits: cancel the job. */
static void on_gone(void *arg)
{
	struct waiter *w = arg;
	struct flight *f = w->flight;

	jsl_list_remove(&w->node);
	free(w);
	if (!jsl_list_empty(&f->waiters))
		return;
	land(f, NULL);
	if (f->call != NULL)
		jsl_store_client_forget(f->gateway->store_client, f->call);
	else
		f->gateway->cluster.cancel(f->gateway->cluster.arg, f->job);
	flight_free(f);
}

static void log_end(struct jsl_gateway *g, const struct jsl_answer *a)
{
	jsl_log_write(&g->log, JSL_LOG_VERBOSE, "gateway",
		      "job %s: %d %s, worker %llu, epoch %llu, attempts %u", a->id,
		      a->code, jsl_status_str(a->status), (unsigned long long)a->worker,
		      (unsigned long long)a->epoch, a->attempts);
}

static void answer_all(struct flight *f, const struct jsl_answer *a)
{
	bool cached = false;

	for (struct jsl_list *it; (it = jsl_list_pop_front(&f->waiters)) != NULL;) {
		struct waiter *w = jsl_container_of(it, struct waiter, node);

		if (a != NULL)
			jsl_answer_send(a, w->req, w->json, cached);
		else
			refuse(w->req, 503, "Out of memory");
		cached = true;
		free(w);
	}
}

/* The answer of a flight. If a source does not compile, it may say why. */
static struct jsl_answer *answer_of(const struct flight *f,
				    const struct jsl_queue_message *end)
{
	struct jsl_gateway *g = f->gateway;
	bool led = g->cluster.leader(g->cluster.arg).epoch != 0;
	struct jsl_queue_message explained = *end;
	struct jsl_blob *payload = NULL;
	struct jsl_answer *a;

	if (f->why != NULL && end->outcome == JSL_QUEUE_DONE)
		payload = jsl_program_explain(end->payload, f->why);
	if (payload != NULL)
		explained.payload = payload;
	a = jsl_answer_new(&explained, f->job, led, g->queue_wait_ms);
	jsl_blob_unref(payload);
	return a;
}

static void on_end(void *arg, const struct jsl_queue_message *end)
{
	struct flight *f = arg;
	struct jsl_gateway *g = f->gateway;
	struct jsl_answer *a = answer_of(f, end);

	g->full += end->outcome == JSL_QUEUE_REJECTED && end->reason == JSL_QUEUE_FULL;
	land(f, a != NULL && a->final ? a : NULL);
	if (a != NULL) {
		log_end(g, a);
		jsl_gateway__count(g, a);
		if (a->cacheable && f->generation == g->cache.generation)
			jsl_cache_put(&g->cache, &f->key, a);
	}
	answer_all(f, a);
	jsl_answer_unref(a);
	flight_free(f);
}

static void refuse_all(struct flight *f, const Store__RpcReply *answer)
{
	f->gateway->full += answer->code == STORE__CODE__FULL;
	land(f, NULL);
	for (struct jsl_list *it; (it = jsl_list_pop_front(&f->waiters)) != NULL;) {
		struct waiter *w = jsl_container_of(it, struct waiter, node);

		jsl_http_set(w->req, "Cached-Response", "false");
		jsl_http_reply_text(w->req, jsl_gateway__refusal(w->req, answer),
				    answer->detail);
		free(w);
	}
	flight_free(f);
}

static void on_called(void *arg, const Store__RpcReply *answer)
{
	struct jsl_queue_message end = {0};
	struct flight *f = arg;
	const Store__Run *run;

	if (answer->code != STORE__CODE__OK) {
		refuse_all(f, answer);
		return;
	}
	run = answer->jobs[0]->whole;
	memcpy(f->job.bytes, answer->jobs[0]->job->id.data, sizeof(f->job.bytes));
	end.outcome =
		run->status == JSL_STATUS_EXPIRED ? JSL_QUEUE_EXPIRED : JSL_QUEUE_DONE;
	end.payload = jsl_blob_new(run->result.data, run->result.len);
	end.node.id = run->start->worker;
	end.epoch = run->start->epoch;
	end.attempt = run->start->attempt;
	end.queued_us = run->queued_ms * 1000;
	on_end(f, &end);
	jsl_blob_unref(end.payload);
}

static int call(struct flight *f, const struct wanted *wanted)
{
	const struct jsl_spec *spec = &wanted->spec;
	Store__Limits limits =
		jsl_gateway__limits(&spec->limits, (uint32_t)spec->stack_mb);
	ProtobufCBinaryData input = {spec->input.len, (uint8_t *)spec->input.data};
	Store__Request request = STORE__REQUEST__INIT;
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	jsl_autounref struct jsl_blob *packed = NULL;
	struct jsl_reader r = {0};

	request.sources = jsl_reader_files(&r, spec->sources, spec->n_sources);
	request.args = jsl_reader_args(&r, spec->args, spec->n_args);
	request.limits = &limits;
	request.jdk = (char *)spec->jdk;
	if (input.len > 0)
		JSL_STORE_SET(&request, input, input);
	packed = jsl_job_body_pack(&r, &request);
	jsl_reader_deinit(&r);
	if (r.status != 0)
		return r.status == 413 ? -E2BIG : -ENOMEM;
	q.kind = STORE__RPC_REQUEST__KIND__CALL;
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	f->call = jsl_gateway__ask(f->gateway, wanted->req, &q, 0, on_called, f);
	return f->call != NULL ? 0 : -ENOBUFS;
}

/* The longest time that the job may take by its own limits (Q13). */
static uint64_t run_limit_ms(const struct jsl_gateway *g, const struct jsl_spec *spec)
{
	const struct jsl_limits *own = &spec->limits, *max = &g->limits;

	return (uint64_t)(own->compile_wall_ms > 0 ? own->compile_wall_ms
						   : max->compile_wall_ms) +
	       (own->wall_ms > 0 ? own->wall_ms : max->wall_ms);
}

static int submit(struct flight *f, const struct jsl_spec *spec)
{
	struct jsl_node_job_opts opts = JSL_NODE_JOB_OPTS_INIT;
	struct jsl_gateway *g = f->gateway;
	int r = jsl_spec_encode(&opts.payload, spec);

	opts.wait_ms = g->queue_wait_ms;
	opts.limit_ms = run_limit_ms(g, spec);
	/* The leader joins identical jobs of several gateways. */
	memcpy(opts.key.bytes, f->key.bytes, sizeof(opts.key.bytes));
	opts.result = on_end;
	opts.arg = f;
	if (r == 0)
		r = g->cluster.submit(g->cluster.arg, &opts, &f->job);
	jsl_blob_unref(opts.payload);
	return r;
}

/* Submit a new job, for which nobody waits yet. Returns NULL and sets *@ret_r. */
static struct flight *start(struct jsl_gateway *g, const struct wanted *wanted,
			    int *ret_r)
{
	struct flight *f = calloc(1, sizeof(*f));

	*ret_r = -ENOMEM;
	if (f == NULL)
		return NULL;
	f->gateway = g;
	f->key = wanted->key;
	f->generation = g->cache.generation;
	f->why = wanted->why[0] != '\0' ? strdup(wanted->why) : NULL;
	jsl_list_init(&f->waiters);
	jsl_list_init(&f->keys);
	if (jsl_map_put(&g->flights, jsl_cache_map_key(&f->key), &f->node) < 0) {
		flight_free(f);
		return NULL;
	}
	*ret_r = jsl_http_key(wanted->req) != NULL ? call(f, wanted)
						   : submit(f, &wanted->spec);
	if (*ret_r < 0) {
		land(f, NULL);
		flight_free(f);
		return NULL;
	}
	g->jobs++;
	return f;
}

static struct flight *find(struct jsl_gateway *g, const struct jsl_cache_key *key)
{
	struct jsl_map_node *n = jsl_map_get(&g->flights, jsl_cache_map_key(key));
	struct flight *f;

	if (n == NULL)
		return NULL;
	f = jsl_container_of(n, struct flight, node);
	assert(memcmp(&f->key, key, sizeof(*key)) == 0); /* or SHA-256 is broken */
	return f;
}

static void wait_in(struct flight *f, struct waiter *w, struct jsl_http_req *req)
{
	w->flight = f;
	w->req = req;
	w->json = jsl_http_wants_json(req);
	jsl_list_push_back(&f->waiters, &w->node);
	jsl_http_on_gone(req, on_gone, w);
}

/* Without memory the key is not remembered, and a retry runs the program again. */
static void remember_key(struct jsl_gateway *g, const struct wanted *wanted,
			 struct jsl_list *owner)
{
	if (wanted->has_idempotency_key &&
	    jsl_idempotency_get(&g->idempotency, &wanted->idempotency_key) == NULL)
		(void)jsl_idempotency_add(&g->idempotency, &wanted->idempotency_key,
					  &wanted->key, owner);
}

/* Returns whether the Idempotency-Key of the request led to an answer. */
static bool serve_replay(struct jsl_gateway *g, struct jsl_http_req *req,
			 const struct wanted *wanted)
{
	const struct jsl_idempotency_key *key = NULL;

	if (wanted->has_idempotency_key)
		key = jsl_idempotency_get(&g->idempotency, &wanted->idempotency_key);
	if (key == NULL)
		return false;
	if (memcmp(&key->request, &wanted->key, sizeof(key->request)) != 0) {
		refuse(req, 422, "Idempotency-Key was used for another request");
		return true;
	}
	if (key->answer == NULL)
		return false; /* the first request is in flight: join it */
	g->replayed++;
	jsl_answer_send(key->answer, req, jsl_http_wants_json(req), true);
	return true;
}

static bool serve_cached(struct jsl_gateway *g, struct jsl_http_req *req,
			 const struct wanted *wanted)
{
	struct jsl_answer *a = jsl_cache_get(&g->cache, &wanted->key);
	struct jsl_list keys;

	if (a == NULL)
		return false;
	jsl_list_init(&keys);
	remember_key(g, wanted, &keys);
	settle_keys(g, &keys, a);
	jsl_answer_send(a, req, jsl_http_wants_json(req), true);
	return true;
}

static void serve_by_flight(struct jsl_gateway *g, struct jsl_http_req *req,
			    const struct wanted *wanted)
{
	jsl_autofree struct waiter *w = calloc(1, sizeof(*w));
	struct flight *f;
	int r = 0;

	if (w == NULL) {
		refuse(req, 503, "Out of memory");
		return;
	}
	f = find(g, &wanted->key);
	if (f != NULL)
		g->joined++;
	else
		f = start(g, wanted, &r);
	if (f != NULL) {
		remember_key(g, wanted, &f->keys);
		wait_in(f, jsl_steal(&w), req);
		jsl_http_drop_body(req);
		return;
	}
	g->full += r == -ENOBUFS;
	if (r == -E2BIG)
		refuse(req, 413, "With a key, a request may have 7.5 MiB at most");
	else
		refuse(req, 503, r == -ENOBUFS ? "The queue is full" : "Out of memory");
}

static int hash(struct jsl_gateway *g, struct wanted *wanted, const char *idempotency_key)
{
	const Store__ApiKey *client = jsl_gateway__key(g, wanted->req);
	int r = jsl_request_key(g->hash, &wanted->spec, &wanted->key);

	wanted->has_idempotency_key = idempotency_key != NULL;
	if (r == 0 && idempotency_key != NULL)
		r = jsl_request_idempotency_key(g->hash, idempotency_key,
						&wanted->idempotency_key);
	if (r == 0 && client != NULL)
		r = jsl_request_bind(g->hash, client, &wanted->key);
	if (r == 0 && client != NULL && idempotency_key != NULL)
		r = jsl_request_bind(g->hash, client, &wanted->idempotency_key);
	return r;
}

/* @idempotency_key: NULL for none. */
static void serve(struct jsl_gateway *g, struct jsl_http_req *req, struct wanted *wanted,
		  const char *idempotency_key)
{
	if (jsl_http_key(req) != NULL && jsl_gateway__key(g, req) == NULL) {
		/* The key was deleted while the body arrived. */
		jsl_http_set(req, "WWW-Authenticate", "Bearer");
		refuse(req, 401, "Unauthorized");
		return;
	}
	if (hash(g, wanted, idempotency_key) < 0)
		refuse(req, 503, "Out of memory");
	else if (!serve_replay(g, req, wanted) && !serve_cached(g, req, wanted))
		serve_by_flight(g, req, wanted);
}

static void serve_program(struct jsl_gateway *g, struct jsl_http_req *req,
			  const struct jsl_request *request, struct jsl_bytes body)
{
	struct wanted wanted = {.req = req, .spec = request->spec};
	struct jsl_program program;
	int code = jsl_program_read(&program, request, body);

	if (code != 0) {
		if (code == 415)
			jsl_http_set(req, "Accept-Encoding", "identity");
		refuse(req, code, program.why);
	} else {
		wanted.spec.sources = program.form.sources;
		wanted.spec.n_sources = program.form.n_sources;
		wanted.spec.args = program.form.args;
		wanted.spec.n_args = program.form.n_args;
		wanted.spec.input = program.form.input;
		wanted.why = program.why;
		serve(g, req, &wanted, request->idempotency_key);
	}
	jsl_program_deinit(&program);
}

/* Returns whether the workers have the JDK @name. If not, refuses the request. */
static bool check_jdk(struct jsl_gateway *g, struct jsl_http_req *req, const char *name)
{
	char text[JSL_WORKER_JDKS_TEXT_MAX];
	int code = jsl_gateway__check_jdk(g, name, text);

	if (code != 0)
		refuse(req, code, text);
	return code == 0;
}

void jsl_gateway__on_compile(void *arg, struct jsl_http_req *req)
{
	struct jsl_gateway *g = arg;
	struct jsl_request request;
	struct jsl_bytes body;
	const char *refusal = jsl_request_read(req, &g->limits, &request);

	if (refusal != NULL) {
		refuse(req, 400, refusal);
		return;
	}
	if (request.spec.jdk != NULL && !check_jdk(g, req, request.spec.jdk))
		return;
	body = jsl_http_body(req);
	if (body.data == NULL)
		refuse(req, 503, "Out of memory");
	else
		serve_program(g, req, &request, body);
}
