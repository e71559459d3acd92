/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The response to a synchronous Invoke; see invoke_response.h.
 *
 * AWS's clients repeat a request after 429 and 5xx, and do not tell their caller. So only
 * a call that has not started may get these (W5). Every other failure is an error of the
 * function with the status 200: also a lost worker, and an answer that finds no room.
 */

#include "config.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "app/gateway/aws/failure.h"
#include "app/gateway/aws/invoke_response.h"
#include "app/gateway/aws/log_tail.h"
#include "app/gateway/aws/names.h"
#include "app/gateway/functions/worker_query.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/render/json.h"
#include "base/cleanup.h"

struct invoke {
	bool wants_log; /* and may see it */
	/* The end of the call. */
	const char *error; /* X-Amz-Function-Error, a constant; NULL: it has succeeded */
	uint64_t run_us, start_us, wake_us;
	struct jsl_blob *payload; /* while the worker sends the log; owned */
};

static_assert(JSL_CONTEXT_BYTES(sizeof(struct jsl_call_context)) +
			      JSL_CONTEXT_BYTES(sizeof(struct invoke)) <=
		      JSL_CONTEXTS_INLINE_BYTES,
	      "a warm call must not allocate its contexts (W11)");

static void free_invoke(struct jsl_exchange *x, void *context)
{
	struct invoke *invoke = context;

	(void)x;
	jsl_blob_unref(invoke->payload);
}

static const struct jsl_context_type invoke_context = {
	.size = sizeof(struct invoke),
	.cleanup = free_invoke,
};

static struct invoke *invoke_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &invoke_context);
}

bool jsl_aws_response_attach(struct jsl_exchange *x, struct jsl_reader *r, bool wants_log)
{
	struct invoke *invoke = jsl_exchange_require(x, r, &invoke_context);

	if (invoke == NULL)
		return false;
	invoke->wants_log = wants_log;
	return jsl_call_attach(x, r) != NULL;
}

void jsl_aws_response_set_caller(struct jsl_exchange *x, bool is_owner)
{
	jsl_call_of(x)->is_owner = is_owner;
	invoke_of(x)->wants_log &= is_owner;
}

static struct jsl_bytes bytes_of(const char *text)
{
	return (struct jsl_bytes){text, strlen(text)};
}

static struct jsl_bytes content_of(const struct jsl_blob *blob)
{
	return (struct jsl_bytes){jsl_blob_data(blob), jsl_blob_len(blob)};
}

/* ---- the response ---- */

/* The server would refuse an answer that lacks this room. */
static bool has_room(struct jsl_exchange *x, size_t len)
{
	struct jsl_http_shortage shortage;

	return jsl_http_may_take(x->req, JSL_RESOURCE_ANSWERS, len, &shortage) &&
	       jsl_http_may_take(x->req, JSL_RESOURCE_CALL_ANSWERS, len, &shortage);
}

/* Except for $LATEST, the answer and the log name the version that has run. */
static void note_version(struct jsl_exchange *x, uint64_t version)
{
	if (!jsl_qualifier_is_newest(&x->qualifier))
		x->qualifier.version = version;
}

static void send_payload(struct jsl_exchange *x, struct jsl_bytes payload)
{
	struct invoke *invoke = invoke_of(x);
	char version[JSL_DECIMAL_MAX];

	/* Without a reply of the leader, the version of an alias is unknown. */
	if (x->qualifier.version != 0 || jsl_qualifier_is_newest(&x->qualifier))
		jsl_http_set(x->req, "X-Amz-Executed-Version",
			     jsl_aws_qualifier(x->qualifier.version, version));
	if (invoke->error != NULL)
		jsl_http_set(x->req, "X-Amz-Function-Error", invoke->error);
	jsl_http_reply(x->req, 200, JSL_HTTP_JSON, payload.data, payload.len);
	jsl_exchange_free(x);
}

/* This needs no memory, and a small answer needs no room. */
static void drop_payload(struct jsl_exchange *x)
{
	invoke_of(x)->error = "Unhandled";
	jsl_call_of(x)->failed = true;
	send_payload(x,
		     bytes_of("{\"errorMessage\":\"the function has run, but the gateway "
			      "has no room for its answer: read earlier answers, or "
			      "send fewer calls at once\",\"errorType\":\"jsl.full\"}"));
}

static void respond(struct jsl_exchange *x, struct jsl_bytes payload)
{
	if (has_room(x, payload.len))
		send_payload(x, payload);
	else
		drop_payload(x);
}

/* Completes @f. Returns the payload (given), or NULL without memory. */
static struct jsl_blob *fail(struct jsl_exchange *x, struct jsl_aws_failure f)
{
	struct invoke *invoke = invoke_of(x);

	f.request_id = x->request_id;
	f.run_us = invoke->run_us != 0 ? invoke->run_us : invoke->start_us;
	invoke->error = "Unhandled";
	jsl_call_of(x)->failed = true;
	return jsl_json_body(jsl_aws_failure_json(&f));
}

/* @payload is taken, and is NULL without memory. */
static void respond_blob(struct jsl_exchange *x, struct jsl_blob *payload)
{
	if (payload != NULL)
		respond(x, content_of(payload));
	else
		drop_payload(x);
	jsl_blob_unref(payload);
}

/* Lambda throttles a call that finds no place. */
static void throttle(struct jsl_exchange *x, const char *detail)
{
	jsl_call_of(x)->failed = true;
	jsl_exchange_problem(x, 429, "full", detail);
}

/* ---- the log ---- */

static void begin_log(const struct jsl_exchange *x, struct jsl_log_tail *tail)
{
	char version[JSL_DECIMAL_MAX];

	jsl_log_tail_begin(tail, x->request_id,
			   jsl_aws_qualifier(x->qualifier.version, version));
}

static void set_log(struct jsl_exchange *x, struct jsl_log_tail *tail)
{
	struct invoke *invoke = invoke_of(x);
	char text[JSL_LOG_TAIL_TEXT_MAX];

	jsl_log_tail_end(tail, invoke->run_us, invoke->start_us, invoke->wake_us, text);
	jsl_http_set(x->req, "X-Amz-Log-Result", text);
}

static void on_log(void *arg)
{
	struct jsl_exchange *x = arg;
	const struct jsl_worker_query *query = jsl_worker_query_of(x);
	const Functions__Logs *logs = query->n > 0 ? query->replies[0].message : NULL;
	struct jsl_log_tail tail;

	begin_log(x, &tail);
	if (logs == NULL)
		jsl_log_tail_add(&tail, bytes_of("jsl: the worker has not sent its log"));
	for (size_t i = 0; logs != NULL && i < logs->n_lines; i++)
		jsl_log_tail_add(&tail, (struct jsl_bytes){logs->lines[i]->text.data,
							   logs->lines[i]->text.len});
	set_log(x, &tail);
	jsl_charge_release(&x->charge);
	respond_blob(x, jsl_steal(&invoke_of(x)->payload));
}

/* @payload is taken. It counts as an unread answer while it waits. */
static void respond_with_log(struct jsl_exchange *x, uint64_t worker,
			     struct jsl_blob *payload)
{
	Functions__LogsQuery q = FUNCTIONS__LOGS_QUERY__INIT;
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_LOGS,
		.query = &q.base,
		.reply_type = &functions__logs__descriptor,
		.done = on_log,
		.arg = x,
		.worker = worker,
	};

	q.name = x->name;
	q.owner = jsl_call_of(x)->owner;
	q.request_id = x->request_id;
	JSL_STORE_SET(&q, max_bytes, JSL_LOG_TAIL_MAX);
	if (payload == NULL || !has_room(x, jsl_blob_len(payload)) ||
	    !jsl_worker_query_attach(x, &opts)) {
		respond_blob(x, payload);
		return;
	}
	invoke_of(x)->payload = payload;
	jsl_charge_set(&x->charge, jsl_http_account(x->req), JSL_RESOURCE_CALL_ANSWERS,
		       jsl_blob_len(payload));
}

/* ---- handlers ---- */

/* Only the message of FAILED may quote the function. */
static struct jsl_blob *fail_handler(struct jsl_exchange *x,
				     const struct jsl_message_answer *a)
{
	struct jsl_aws_failure f = {.message = a->result.message};

	if (a->kind == JSL_ANSWER_TIMEOUT)
		f.status = JSL_STATUS_TIME_LIMIT;
	if (a->kind == JSL_ANSWER_FAILED) {
		f.status = a->result.status;
		f.message = jsl_call_of(x)->is_owner ? f.message : NULL;
		f.trace = a->result.detail;
	}
	return fail(x, f);
}

void jsl_aws_respond_handler(struct jsl_exchange *x, const struct jsl_invocation_end *end)
{
	struct jsl_call_context *call = jsl_call_of(x);
	struct invoke *invoke = invoke_of(x);
	const struct jsl_message_answer *a = &end->answer;
	bool answered = a->kind == JSL_ANSWER_ANSWERED;
	bool asks = invoke->wants_log && a->kind != JSL_ANSWER_LOST;
	struct jsl_bytes body = a->result.body;

	note_version(x, call->version);
	jsl_call_set_facts(x, a);
	invoke->run_us = a->result.run_us;
	invoke->start_us = a->start_us;
	invoke->wake_us = a->wake_us;
	if (answered && a->result.code >= 400)
		invoke->error = "Handled";
	call->failed = answered && a->result.code >= 500;
	if (end->no_leader)
		jsl_exchange_problem(x, 503, "no_leader", a->result.message);
	else if (end->no_volume)
		jsl_exchange_problem(x, 503, "volume_unavailable", a->result.message);
	else if (a->kind == JSL_ANSWER_FULL)
		throttle(x, a->result.message);
	else if (asks)
		respond_with_log(x, end->worker,
				 answered ? jsl_blob_new(body.data, body.len)
					  : fail_handler(x, a));
	else if (answered)
		respond(x, body);
	else
		respond_blob(x, fail_handler(x, a));
}

/* ---- programs ---- */

static void add_output(struct jsl_log_tail *tail, struct jsl_bytes output)
{
	if (output.len > 0)
		jsl_log_tail_add(tail, output);
}

/* The log has all output that is not the answer. */
static void set_program_log(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	struct jsl_log_tail tail;

	begin_log(x, &tail);
	if (o->result.has_returned || o->status != JSL_STATUS_OK)
		add_output(&tail, o->result.output);
	add_output(&tail, o->result.error_output);
	if (o->status != JSL_STATUS_OK) {
		add_output(&tail, bytes_of(o->result.message));
		add_output(&tail, bytes_of(o->result.detail));
	}
	set_log(x, &tail);
}

static void set_program_facts(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	struct jsl_call_context *call = jsl_call_of(x);
	char text[JSL_RESPONSE_TIMING_MAX];

	call->cold = jsl_response_timing(o, text);
	if (call->cold)
		jsl_http_set(x->req, "Server-Timing", text);
	(void)jsl_decimal(o->view->job->version, text);
	jsl_http_set(x->req, "JSL-Version", text);
	jsl_http_set(x->req, "JSL-Cold", "true");
}

void jsl_aws_respond_program(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	struct invoke *invoke = invoke_of(x);
	const struct jsl_result *r = &o->result;
	const struct jsl_aws_failure f = {
		.status = o->status,
		.message = jsl_call_of(x)->is_owner ? r->message : NULL,
		.trace = r->detail,
		.error_output = r->error_output,
	};

	if (o->status == JSL_STATUS_EXPIRED && !o->execution.ran) {
		throttle(x, "no slot was free within queue_wait_ms");
		return;
	}
	note_version(x, o->view->job->version);
	set_program_facts(x, o);
	invoke->run_us = r->run_us;
	if (invoke->wants_log)
		set_program_log(x, o);
	if (o->status == JSL_STATUS_OK)
		respond(x, r->has_returned ? r->returned : r->output);
	else
		respond_blob(x, fail(x, f));
}

/* A leader may have started the program before it was lost. */
void jsl_aws_respond_refused(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const struct jsl_aws_failure f = {
		.message = "no leader has replied, and the call may have run"};

	if (reply->code == STORE__CODE__NO_LEADER)
		respond_blob(x, fail(x, f));
	else
		jsl_exchange_refuse(x, reply);
}
