/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes below /jobs. A POST that waits sends two RPCs: SUBMIT, then JOB. The job
 * exists after the first reply, so the client gets it even if the second RPC fails.
 *
 * The prefix of an id is resolved by an RPC of its own. So a repeated RPC always means
 * the same job.
 */

#include "config.h"

#include <openssl/crypto.h>
#include <openssl/sha.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/jobs/events.h"
#include "app/gateway/jobs/job_events.h"
#include "app/gateway/jobs/job_request.h"
#include "app/gateway/jobs/jobs.h"
#include "app/gateway/render/store.h"
#include "app/store/model/plan.h"
#include "base/cleanup.h"
#include "base/util.h"

#define WAIT_MAX_S 600

struct job_query {
	uint32_t wait_s;		       /* from the header Prefer */
	void (*on_id)(struct jsl_exchange *x); /* called when a prefix is resolved */
	struct jsl_blob *accepted;	       /* the new job, while its client waits */
};

static void free_query(struct jsl_exchange *x, void *context)
{
	struct job_query *query = context;

	(void)x;
	jsl_blob_unref(query->accepted);
}

static const struct jsl_context_type query_context = {
	.size = sizeof(struct job_query),
	.cleanup = free_query,
};

static struct job_query *query_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &query_context);
}

/* RFC 7240: the first "wait" counts, and one that cannot be used is ignored. */
static void read_prefer(void *arg, const char *name, const char *value)
{
	uint32_t *wait_s = arg;

	if (strcasecmp(name, "Prefer") != 0)
		return;
	for (const char *p = value; p != NULL && *wait_s == 0; p = strchr(p, ',')) {
		char digits[10];

		p += strspn(p, ", \t");
		if (strncasecmp(p, "wait", 4) == 0 &&
		    (sscanf(p + 4, " = %9[0-9]", digits) == 1 ||
		     sscanf(p + 4, " = \"%9[0-9]", digits) == 1))
			*wait_s = (uint32_t)strtoul(digits, NULL, 10);
	}
	if (*wait_s > WAIT_MAX_S)
		*wait_s = WAIT_MAX_S;
}

/* Whether the client wants events, or waits. */
static bool read_wishes(struct jsl_exchange *x, struct jsl_reader *r)
{
	const char *last = jsl_http_header(x->req, "Last-Event-ID");
	struct jsl_events *events;

	jsl_http_headers(x->req, read_prefer, &query_of(x)->wait_s);
	if (!jsl_http_wants_events(x->req))
		return true;
	events = jsl_events_attach(x, r);
	if (events == NULL)
		return false;
	if (last == NULL || jsl_job_events_resume(events, last))
		return true;
	return jsl_reader_refuse(r, 400, "Last-Event-ID must be the id of an event");
}

/* Reads an id, or a prefix that zeros complete, and attaches the query. */
static bool read_id(struct jsl_exchange *x, struct jsl_reader *r)
{
	char text[JSL_OUTCOME_ID_MAX] = "";
	size_t digits = strspn(x->name, "0123456789abcdef");

	if (jsl_exchange_require(x, r, &query_context) == NULL)
		return false;
	if (x->name[digits] != '\0' || digits < JSL_STORE_PREFIX_MIN ||
	    digits >= sizeof(text))
		return jsl_reader_refuse(r, 404,
					 "there is no such job: an id has 32 hexadecimal "
					 "digits, and a prefix at least %d",
					 JSL_STORE_PREFIX_MIN);
	memset(text, '0', sizeof(text) - 1);
	memcpy(text, x->name, digits);
	return OPENSSL_hexstr2buf_ex(x->id, sizeof(x->id), NULL, text, '\0') == 1 ||
	       jsl_reader_refuse(r, 503, "out of memory");
}

static void on_found(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	memcpy(x->id, reply->id.data, sizeof(x->id));
	query_of(x)->on_id(x);
}

/* Calls @fn when x->id is complete. */
static void with_id(struct jsl_exchange *x, void (*fn)(struct jsl_exchange *x))
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(FIND);
	JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(x->id), x->id}));
	JSL_STORE_SET(&q, digits, (uint32_t)strlen(x->name));
	query_of(x)->on_id = fn;
	if (q.digits < 2 * sizeof(x->id))
		jsl_exchange_rpc(x, &q, 0, on_found);
	else
		fn(x);
}

static void rpc_for_job(struct jsl_exchange *x, Store__RpcRequest__Kind kind,
			jsl_exchange_fn fn)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = kind;
	JSL_STORE_SET(&q, id, ((ProtobufCBinaryData){sizeof(x->id), x->id}));
	jsl_exchange_rpc(x, &q,
			 kind == STORE__RPC_REQUEST__KIND__JOB ? query_of(x)->wait_s : 0,
			 fn);
}

static void note_wait(struct jsl_exchange *x)
{
	struct job_query *query = query_of(x);
	char text[24];

	if (query->wait_s == 0)
		return;
	snprintf(text, sizeof(text), "wait=%u", query->wait_s);
	jsl_http_set(x->req, "Preference-Applied", text);
}

static void answer_job(struct jsl_exchange *x, int status, const Store__JobView *view)
{
	char timing[JSL_RESPONSE_TIMING_MAX];
	struct jsl_outcome whole;

	jsl_outcome_of_store(&whole, view, view->whole);
	if (jsl_response_timing(&whole, timing))
		jsl_http_set(x->req, "Server-Timing", timing);
	jsl_exchange_respond(x, status, jsl_render_job(&whole));
	jsl_outcome_deinit(&whole);
}

/* ---- a new job ---- */

static void show_new(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	bool ended = query_of(x)->wait_s > 0 && jsl_render_has_ended(reply->jobs[0]);

	note_wait(x);
	answer_job(x, ended ? 200 : 202, reply->jobs[0]);
}

static void show_accepted(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_autorelease Store__JobView *view = jsl_store_unpack(
		&store__job_view__descriptor, jsl_store_bytes(query_of(x)->accepted));

	(void)reply;
	if (view != NULL)
		answer_job(x, 202, view);
	else
		jsl_exchange_respond(x, 202, NULL);
}

void jsl_jobs_note_stored(struct jsl_exchange *x, const Store__JobView *view)
{
	char location[sizeof("/jobs/") + JSL_OUTCOME_ID_MAX] = "/jobs/";

	/* A repeated request gets the job of the first one, with another id. */
	x->gateway->jobs += memcmp(x->id, view->job->id.data, sizeof(x->id)) == 0;
	memcpy(x->id, view->job->id.data, sizeof(x->id));
	jsl_hex(x->id, sizeof(x->id), location + strlen(location));
	jsl_http_set(x->req, "Location", location);
}

static void on_submitted(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	struct job_query *query = query_of(x);
	const Store__JobView *view = reply->jobs[0];

	jsl_jobs_note_stored(x, view);
	if (jsl_events_of(x) != NULL) {
		jsl_job_events_send(x, reply);
	} else if (query->wait_s == 0 || jsl_render_has_ended(view)) {
		show_new(x, reply);
	} else {
		query->accepted = jsl_store_pack(&view->base);
		x->on_refusal = show_accepted;
		rpc_for_job(x, STORE__RPC_REQUEST__KIND__JOB, show_new);
	}
}

void jsl_jobs_submit(struct jsl_exchange *x, struct jsl_reader *r,
		     const Store__Request *request, const char *idempotency_key,
		     uint32_t default_retries, jsl_exchange_fn fn)
{
	jsl_autounref struct jsl_blob *packed = jsl_request_pack(r, request);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	const char *key = idempotency_key;
	uint8_t hash[JSL_STORE_HASH_LEN];

	if (!jsl_plan_has_code(request) && request->function == NULL)
		jsl_reader_refuse(r, 400,
				  "a job needs source, sources, archive or function");
	if (key != NULL && SHA256((const uint8_t *)key, strlen(key), hash) == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
	if (r->status != 0)
		return;
	q.kind = STORE__RPC_REQUEST__KIND__SUBMIT;
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	if (default_retries > 0)
		JSL_STORE_SET(&q, default_retries, default_retries);
	if (key != NULL)
		JSL_STORE_SET(&q, idempotency,
			      ((ProtobufCBinaryData){sizeof(hash), hash}));
	jsl_exchange_rpc(x, &q, 0, fn);
}

void jsl_api_submit(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;

	if (jsl_exchange_require(x, r, &query_context) != NULL && read_wishes(x, r) &&
	    jsl_job_request_read(x, r, &request))
		jsl_jobs_submit(x, r, &request, x->head.idempotency_key, 0, on_submitted);
}

/* ---- a stored job ---- */

static void show(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	note_wait(x);
	answer_job(x, 200, reply->jobs[0]);
}

static void get_job(struct jsl_exchange *x)
{
	rpc_for_job(x, STORE__RPC_REQUEST__KIND__JOB, show);
}

void jsl_api_job(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (read_id(x, r) && read_wishes(x, r))
		with_id(x, jsl_events_of(x) != NULL ? jsl_job_events_watch : get_job);
}

static void cancel_job(struct jsl_exchange *x)
{
	rpc_for_job(x, STORE__RPC_REQUEST__KIND__CANCEL,
		    jsl_events_of(x) != NULL ? jsl_job_events_send : show);
}

void jsl_api_cancel(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (read_id(x, r) && read_wishes(x, r))
		with_id(x, cancel_job);
}

static void show_request(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 200, jsl_render_request(reply->request));
}

static void get_request(struct jsl_exchange *x)
{
	rpc_for_job(x, STORE__RPC_REQUEST__KIND__REQUEST, show_request);
}

void jsl_api_request(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (read_id(x, r))
		with_id(x, get_request);
}

static void delete_job(struct jsl_exchange *x)
{
	rpc_for_job(x, STORE__RPC_REQUEST__KIND__DELETE, jsl_exchange_no_content);
}

void jsl_api_delete_job(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (read_id(x, r))
		with_id(x, delete_job);
}

/* ---- lists ---- */

static json_t *next_json(const Store__RpcReply *reply)
{
	return reply->has_next ? jsl_json_integer(reply->next) : json_null();
}

static json_t *list_json(const Store__RpcReply *reply)
{
	json_t *o = json_object(), *jobs = json_array();

	for (size_t i = 0; i < reply->n_jobs; i++)
		jsl_json_append(&jobs, jsl_render_summary(reply->jobs[i]));
	jsl_json_set(&o, "jobs", jobs);
	jsl_json_set(&o, "next", next_json(reply));
	return o;
}

static void show_list(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	note_wait(x);
	jsl_exchange_respond(x, 200, list_json(reply));
}

static void show_since(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *o = list_json(reply);

	jsl_json_set(&o, "missed", json_boolean(reply->missed));
	note_wait(x);
	jsl_exchange_respond(x, 200, o);
}

void jsl_api_list(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct job_query *query = jsl_exchange_require(x, r, &query_context);

	if (query == NULL ||
	    !jsl_reader_query(r, jsl_fields_query, &q.base, jsl_http_query(x->req)))
		return;
	q.kind = q.key_name != NULL ? JSL_STORE_RPC(LIST_OF_KEY) : JSL_STORE_RPC(LIST);
	if (q.has_since)
		jsl_http_headers(x->req, read_prefer, &query->wait_s);
	if (q.has_since && q.has_before)
		jsl_reader_refuse(r, 400, "since cannot be given together with before");
	else
		jsl_exchange_rpc(x, &q, query->wait_s,
				 q.has_since ? show_since : show_list);
}

/* ---- cancelling by filters ---- */

static void show_cancelled(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 200,
			     json_pack("{s:o,s:o}", "cancelled",
				       jsl_json_integer(reply->cancelled), "next",
				       next_json(reply)));
}

void jsl_api_cancel_many(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(CANCEL_MANY);
	if (!jsl_reader_query(r, jsl_fields_cancel, &q.base, jsl_http_query(x->req)))
		return;
	if (q.status == NULL && q.label == NULL && q.name == NULL && q.key_name == NULL)
		jsl_reader_refuse(r, 400,
				  "the query must have status, label, function or key");
	else if (jsl_http_body(x->req).len > 0) /* a filter in it would be ignored */
		jsl_reader_refuse(
			r, 400,
			"this request takes no body; put all filters into the query");
	else
		jsl_exchange_rpc(x, &q, 0, show_cancelled);
}
