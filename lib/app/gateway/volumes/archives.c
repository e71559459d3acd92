/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Exports and imports; see archives.h. The request to the worker has no timeout, because
 * the worker may copy for minutes. It ends when the client leaves or the worker fails.
 */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>

#include <jsl/err.h>

#include "app/functions/pack.h"
#include "app/gateway/core/audit.h"
#include "app/gateway/render/json.h"
#include "app/gateway/volumes/archives.h"
#include "app/gateway/volumes/volumes.h"
#include "app/http/call.h"
#include "base/cleanup.h"
#include "base/log.h"
#include "base/util.h"

#define REPLY(code) FUNCTIONS__VOLUME_REPLY__CODE__##code

static const char *const data_words[] = {"live", "discarded", "replaced"};
static const char *const compression_words[] = {"none", "gzip", "zstd"};

const struct jsl_field jsl_fields_export[] = {
	{"data", .kind = JSL_FIELD_WORD, .words = data_words,
	 .max = JSL_COUNT(data_words) - 1, .rule = "live, discarded or replaced"},
	{"compression", .kind = JSL_FIELD_WORD, .words = compression_words,
	 .max = JSL_COUNT(compression_words) - 1, .rule = "none, gzip or zstd"},
	{0},
};

static const struct format {
	const char *type, *suffix;
} formats[] = {
	[FUNCTIONS__VOLUME_REQUEST__COMPRESSION__NONE] = {"application/x-tar", ".tar"},
	[FUNCTIONS__VOLUME_REQUEST__COMPRESSION__GZIP] = {"application/gzip", ".tar.gz"},
	[FUNCTIONS__VOLUME_REQUEST__COMPRESSION__ZSTD] = {"application/zstd", ".tar.zst"},
};

struct transfer {
	Functions__VolumeRequest request;
	char name[JSL_FIELDS_NAME_MAX + 1]; /* of the volume; the path may have its id */
	char client[JSL_GATEWAY__CLIENT_MAX];
	uint64_t worker;
	uint64_t request_id; /* 0: no reply is due */
	bool is_uncertain;   /* the worker may complete the import without telling us */
};

static bool is_import(const struct transfer *t)
{
	return t->request.kind == FUNCTIONS__VOLUME_REQUEST__KIND__IMPORT;
}

static void end_transfer(struct jsl_exchange *x, void *context)
{
	const struct jsl_gateway_cluster *cluster = &x->gateway->cluster;
	const struct transfer *t = context;

	if (t->request_id != 0)
		cluster->cancel_request(cluster->arg, t->request_id);
	if (t->is_uncertain)
		jsl_audit_volume(x->gateway, t->name, "may have been imported",
				 t->client);
}

static const struct jsl_context_type transfer_context = {
	.size = sizeof(struct transfer),
	.cleanup = end_transfer,
};

static struct transfer *transfer_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &transfer_context);
}

/* ---- errors ---- */

static const struct error {
	int status;
	const char *code;
} errors[] = {
	[REPLY(NOT_FOUND)] = {404, "not_found"},
	[REPLY(BUSY)] = {409, "volume_conflict"},
	[REPLY(BAD_ARCHIVE)] = {400, "bad_request"},
	[REPLY(TOO_LARGE)] = {413, "too_large"},
	[REPLY(NO_SPACE)] = {507, "no_space"},
	[REPLY(UNAVAILABLE)] = {503, "volume_unavailable"},
};

static void fail(struct jsl_exchange *x, Functions__VolumeReply__Code code,
		 const char *detail)
{
	const struct error *e =
		&errors[(size_t)code < JSL_COUNT(errors) ? code : REPLY(UNAVAILABLE)];

	if (e->status == 503)
		jsl_http_set(x->req, "Retry-After", "1");
	jsl_exchange_problem(x, e->status, e->code, detail);
}

static void fail_by_worker(struct jsl_exchange *x, const char *cause)
{
	const struct transfer *t = transfer_of(x);
	char detail[JSL_HTTP_DETAIL_MAX];

	snprintf(detail, sizeof(detail),
		 "worker %" PRIu64 ", which has the volume %s, is unavailable (%s)%s; "
		 "try again when it is back",
		 t->worker, t->name, cause,
		 t->is_uncertain ? ", so the volume has either its old data or all of "
				   "the archive"
				 : "");
	fail(x, REPLY(UNAVAILABLE), detail);
}

/* ---- the response of an export ---- */

/* Only valid names have records, so the file name needs no escapes. */
static void set_disposition(struct jsl_exchange *x, const struct transfer *t)
{
	bool is_live = t->request.data == FUNCTIONS__VOLUME_REQUEST__DATA__LIVE;
	char value[JSL_FIELDS_NAME_MAX + 64];

	snprintf(value, sizeof(value), "attachment; filename=\"%s%s%s%s\"", t->name,
		 is_live ? "" : "-", is_live ? "" : data_words[t->request.data],
		 formats[t->request.compression].suffix);
	jsl_http_set(x->req, "Content-Disposition", value);
}

static void on_export_end(void *arg, enum jsl_http_end end)
{
	struct jsl_exchange *x = arg;
	const struct transfer *t = transfer_of(x);

	if (end == JSL_HTTP_END_FAILED)
		jsl_log_write(
			&x->gateway->log, JSL_LOG_WARN, "gateway",
			"the export of the volume %s has failed before its end; see "
			"the log of worker %" PRIu64,
			t->name, t->worker);
	jsl_exchange_free(x);
}

/* After the head, only a broken connection can tell the client of a refusal. */
static void abort_export(struct jsl_exchange *x, const Store__RpcReply *refusal)
{
	(void)refusal;
	jsl_http_abort(x->req);
	jsl_exchange_free(x);
}

static void send_archive(struct jsl_exchange *x, const struct transfer *t,
			 struct jsl_stream *archive)
{
	const struct jsl_http_call_response response = {
		.code = 200,
		.len = JSL_HTTP_UNKNOWN_LEN,
		.stream = archive,
		.on_end = on_export_end,
	};

	jsl_audit_volume(x->gateway, t->name, "exported", t->client);
	set_disposition(x, t);
	jsl_http_set(x->req, "Content-Type", formats[t->request.compression].type);
	/* nginx would otherwise spool the archive to its disk. */
	jsl_http_set(x->req, "X-Accel-Buffering", "no");
	x->on_refusal = abort_export;
	if (!jsl_http_reply_call_stream(x->req, &response))
		jsl_exchange_free(x);
}

/* ---- the request to the worker ---- */

static void respond_to_import(struct jsl_exchange *x, const struct transfer *t,
			      const Functions__VolumeReply *m)
{
	jsl_audit_volume(x->gateway, t->name, "imported", t->client);
	jsl_exchange_respond(x, 200,
			     json_pack("{s:o,s:o}", "bytes", jsl_json_integer(m->bytes),
				       "files", jsl_json_integer(m->files)));
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_exchange *x = arg;
	struct transfer *t = transfer_of(x);
	jsl_autorelease Functions__VolumeReply *m = jsl_store_unpack(
		&functions__volume_reply__descriptor, jsl_store_bytes(reply->data));

	t->request_id = 0;
	t->is_uncertain &= m == NULL && reply->sent;
	if (reply->err != 0)
		fail_by_worker(x, jsl_strerror(reply->err));
	else if (m == NULL)
		fail_by_worker(x, "its reply is invalid");
	else if (m->code != REPLY(OK))
		fail(x, m->code, m->message != NULL ? m->message : "");
	else if (is_import(t))
		respond_to_import(x, t, m);
	else if (reply->stream == NULL)
		fail_by_worker(x, "it has sent no archive");
	else
		send_archive(x, t, reply->stream);
}

static void ask_worker(struct jsl_exchange *x, struct transfer *t)
{
	const struct jsl_gateway_cluster *cluster = &x->gateway->cluster;
	struct jsl_stream *archive = is_import(t) ? jsl_http_call_stream(x->req) : NULL;
	jsl_autounref struct jsl_blob *request =
		jsl_message_pack(JSL_MESSAGE_VOLUME, &t->request.base);
	int r;

	if (request == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	r = cluster->request_stream(cluster->arg, t->worker, request, archive, 0,
				    on_reply, x, &t->request_id);
	if (r < 0)
		fail_by_worker(x, jsl_strerror(r));
	else
		t->is_uncertain = is_import(t);
}

/* Explains why the volume has no data to transfer, or returns NULL. */
static const char *find_conflict(const Store__VolumeView *view)
{
	if (view->is_unclaimed)
		return "the volume is unclaimed, so an administrator must adopt it first";
	if (view->volume->state == STORE__VOLUME__STATE__CREATING)
		return "the volume is still being created; try again when it is ready";
	if (view->volume->state == STORE__VOLUME__STATE__DELETING)
		return "the volume is being deleted";
	return NULL;
}

static void on_record(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const char *conflict = find_conflict(reply->volumes[0]);
	const Store__Volume *v = reply->volumes[0]->volume;
	struct transfer *t = transfer_of(x);

	t->request.id = v->id;
	t->request.generation = v->generation;
	t->request.owner = v->owner;
	t->worker = v->worker;
	snprintf(t->name, sizeof(t->name), "%s", v->name);
	if (conflict != NULL) {
		jsl_exchange_problem(x, 409, "volume_conflict", conflict);
	} else if (jsl_http_is_head(x->req)) {
		set_disposition(x, t);
		jsl_http_reply_head(x->req, formats[t->request.compression].type);
		jsl_exchange_free(x);
	} else {
		ask_worker(x, t);
	}
}

/* ---- the routes ---- */

static void begin(struct jsl_exchange *x, struct jsl_reader *r,
		  Functions__VolumeRequest__Kind kind, const struct jsl_field *parameters)
{
	struct transfer *t = jsl_exchange_require(x, r, &transfer_context);

	if (t == NULL)
		return;
	functions__volume_request__init(&t->request);
	t->request.kind = kind;
	jsl_audit_client(x->gateway, x->req, t->client);
	if (jsl_reader_query(r, parameters, &t->request.base, jsl_http_query(x->req)))
		jsl_volume_fetch(x, r, on_record);
}

void jsl_api_export_volume(struct jsl_exchange *x, struct jsl_reader *r)
{
	begin(x, r, FUNCTIONS__VOLUME_REQUEST__KIND__EXPORT, jsl_fields_export);
}

/* A client that sends data=replaced must not overwrite the live data. */
void jsl_api_import_volume(struct jsl_exchange *x, struct jsl_reader *r)
{
	static const struct jsl_field none[] = {{0}};

	begin(x, r, FUNCTIONS__VOLUME_REQUEST__KIND__IMPORT, none);
}
