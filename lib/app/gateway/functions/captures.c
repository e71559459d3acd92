/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Heap dumps and profiles; see captures.h. The gateway lists the instances, chooses one,
 * and passes on the stream from its worker, which also enforces the timeouts. The
 * function can forge the bytes, so they are always an attachment.
 */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>

#include "app/functions/pack.h"
#include "app/gateway/core/audit.h"
#include "app/gateway/functions/captures.h"
#include "app/gateway/functions/instances.h"
#include "app/gateway/functions/named_function.h"
#include "app/http/call.h"
#include "base/cleanup.h"
#include "base/log.h"
#include "base/util.h"

static const char *const format_words[] = {"jfr", "collapsed"};

const struct jsl_field jsl_fields_heap_dump[] = {
	{"instance", .kind = JSL_FIELD_TEXT, .is_ok = jsl_instances_is_id,
	 .rule = JSL_INSTANCES_ID_RULE},
	{0},
};

const struct jsl_field jsl_fields_profile[] = {
	{"instance", .kind = JSL_FIELD_TEXT, .is_ok = jsl_instances_is_id,
	 .rule = JSL_INSTANCES_ID_RULE},
	{"seconds", .kind = JSL_FIELD_NUMBER, .min = 1, .max = JSL_CAPTURE_SECONDS_MAX},
	{"format", .kind = JSL_FIELD_WORD, .words = format_words,
	 .max = JSL_COUNT(format_words) - 1, .rule = "jfr or collapsed"},
	{0},
};

static const struct format {
	const char *noun, *type, *suffix;
} formats[] = {
	[JSL_CAPTURE_HEAP_DUMP] = {"heap dump", "application/octet-stream", "hprof"},
	[JSL_CAPTURE_PROFILE] = {"profile", "application/octet-stream", "jfr"},
	[JSL_CAPTURE_STACKS] = {"profile", "text/plain; charset=utf-8", "txt"},
};

struct capture {
	enum jsl_capture_kind kind;
	uint32_t seconds;
	uint64_t worker;
	const Functions__Instance *instance; /* borrowed from the query */
	char id[48];			     /* of that instance */
	uint64_t request_id;		     /* 0: no reply is due */
};

static void cancel(struct jsl_exchange *x, void *context)
{
	const struct jsl_gateway_cluster *cluster = &x->gateway->cluster;
	const struct capture *c = context;

	if (c->request_id != 0)
		cluster->cancel_request(cluster->arg, c->request_id);
}

static const struct jsl_context_type capture_context = {
	.size = sizeof(struct capture),
	.cleanup = cancel,
};

/* ---- the response ---- */

static void fail(struct jsl_exchange *x, int status, const char *code, const char *why)
{
	const struct capture *c = jsl_exchange_context(x, &capture_context);
	char detail[2 * JSL_HTTP_DETAIL_MAX];

	snprintf(detail, sizeof(detail), "cannot take a %s of instance %s: %s",
		 formats[c->kind].noun, c->id, why);
	jsl_exchange_problem(x, status, code, detail);
}

static void fail_by_worker(struct jsl_exchange *x)
{
	jsl_exchange_unavailable(x, "a worker has not responded; try again");
}

static void on_end(void *arg, enum jsl_http_end end)
{
	(void)end;
	jsl_exchange_free(arg);
}

static void send_file(struct jsl_exchange *x, const struct capture *c,
		      struct jsl_stream *file, uint64_t bytes)
{
	const struct jsl_http_call_response response = {
		.code = 200, .len = bytes, .stream = file, .on_end = on_end};
	const struct format *format = &formats[c->kind];
	char client[JSL_GATEWAY__CLIENT_MAX], disposition[JSL_FIELDS_NAME_MAX + 96];

	jsl_audit_client(x->gateway, x->req, client);
	jsl_log_write(&x->gateway->log, JSL_LOG_INFO, "audit",
		      "%s of function %s taken by %s", format->noun, x->name, client);
	snprintf(disposition, sizeof(disposition), "attachment; filename=\"%s-%s.%s\"",
		 x->name, c->id, format->suffix);
	jsl_http_set(x->req, "Content-Disposition", disposition);
	jsl_exchange_respond_stream(x, format->type, &response);
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_exchange *x = arg;
	struct capture *c = jsl_exchange_context(x, &capture_context);
	jsl_autorelease Functions__CaptureReply *m = jsl_store_unpack(
		&functions__capture_reply__descriptor, jsl_store_bytes(reply->data));

	c->request_id = 0;
	if (reply->err == 0 && reply->data == NULL)
		fail(x, 501, "too_old", "its worker is older than 0.5; upgrade it");
	else if (m != NULL && m->error != NULL)
		fail(x, 409, "instance_conflict", m->error);
	else if (m == NULL || reply->stream == NULL)
		fail_by_worker(x);
	else
		send_file(x, c, reply->stream, m->bytes);
}

/* ---- the request ---- */

static void ask_worker(struct jsl_exchange *x, struct jsl_reader *r)
{
	const struct jsl_gateway_cluster *cluster = &x->gateway->cluster;
	struct capture *c = jsl_exchange_context(x, &capture_context);
	const Store__Endpoint *e = jsl_named_function_if_owner(x, r, "instances");
	Functions__InstancesQuery of = FUNCTIONS__INSTANCES_QUERY__INIT;
	Functions__CaptureRequest q = FUNCTIONS__CAPTURE_REQUEST__INIT;
	jsl_autounref struct jsl_blob *request = NULL;

	if (e == NULL)
		return;
	snprintf(c->id, sizeof(c->id), "%" PRIu64 "-%" PRIu64, c->worker,
		 c->instance->id);
	of.name = e->name;
	of.owner = e->owner;
	JSL_STORE_SET(&of, instance, c->instance->id);
	q.of = &of;
	q.kind = c->kind;
	q.seconds = c->seconds;
	request = jsl_message_pack(JSL_MESSAGE_CAPTURE, &q.base);
	if (request == NULL)
		jsl_exchange_unavailable(x, "out of memory");
	else if (cluster->request_stream(cluster->arg, c->worker, request, NULL, 0,
					 on_reply, x, &c->request_id) < 0)
		fail_by_worker(x);
}

/* An instance on an older worker has no heap use. */
static bool is_capable(const Functions__Instance *i)
{
	return i->has_heap_used_bytes &&
	       (i->state == FUNCTIONS__INSTANCE__STATE__IDLE ||
		i->state == FUNCTIONS__INSTANCE__STATE__BUSY ||
		i->state == FUNCTIONS__INSTANCE__STATE__UNHEALTHY);
}

/* If no instance is capable, the worker of the chosen one explains why. */
static bool is_better(const Functions__Instance *a, const Functions__Instance *b,
		      enum jsl_capture_kind kind)
{
	if (is_capable(a) != is_capable(b))
		return is_capable(a);
	if (a->version != b->version)
		return a->version > b->version;
	if (kind == JSL_CAPTURE_HEAP_DUMP)
		return a->heap_used_bytes > b->heap_used_bytes;
	return a->running != b->running ? a->running > b->running : a->calls > b->calls;
}

static void choose_from(struct capture *c, const struct jsl_worker_reply *reply)
{
	const Functions__Instances *list = reply->message;

	for (size_t i = 0; i < list->n_of; i++) {
		if (c->instance == NULL || is_better(list->of[i], c->instance, c->kind)) {
			c->instance = list->of[i];
			c->worker = reply->worker;
		}
	}
}

static void on_instances(void *arg)
{
	struct jsl_exchange *x = arg;
	const struct jsl_worker_query *query = jsl_worker_query_of(x);
	const Functions__CaptureParameters *asked = jsl_exchange_parameters(x);
	struct capture *c = jsl_exchange_context(x, &capture_context);

	for (size_t i = 0; i < query->n; i++)
		choose_from(c, &query->replies[i]);
	if (c->instance != NULL)
		jsl_exchange_resume(x, ask_worker);
	else if (query->missing > 0)
		fail_by_worker(x);
	else if (asked->instance != NULL)
		jsl_instances_refuse_unknown(x, asked->instance);
	else
		jsl_exchange_problem(x, 409, "instance_conflict",
				     "the function has no instance; a call of a handler "
				     "or server starts one");
}

static void begin(struct jsl_exchange *x, struct jsl_reader *r,
		  enum jsl_capture_kind kind, const struct jsl_field *parameters)
{
	Functions__CaptureParameters asked = FUNCTIONS__CAPTURE_PARAMETERS__INIT;
	struct capture *c = jsl_exchange_require(x, r, &capture_context);
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_INSTANCES,
		.reply_type = &functions__instances__descriptor,
		.done = on_instances,
	};

	if (c == NULL || !jsl_named_function_parse(x, r, true) ||
	    !jsl_reader_query(r, parameters, &asked.base, jsl_http_query(x->req)) ||
	    !jsl_exchange_keep_parameters(x, r, &asked.base))
		return;
	c->kind = kind;
	if (asked.format == FUNCTIONS__CAPTURE_PARAMETERS__FORMAT__COLLAPSED)
		c->kind = JSL_CAPTURE_STACKS;
	if (kind != JSL_CAPTURE_HEAP_DUMP)
		c->seconds = asked.seconds;
	jsl_instances_ask(x, r, opts, asked.instance);
}

void jsl_api_heap_dump(struct jsl_exchange *x, struct jsl_reader *r)
{
	begin(x, r, JSL_CAPTURE_HEAP_DUMP, jsl_fields_heap_dump);
}

void jsl_api_profile(struct jsl_exchange *x, struct jsl_reader *r)
{
	begin(x, r, JSL_CAPTURE_PROFILE, jsl_fields_profile);
}
