/* SPDX-License-Identifier: BSD-2-Clause */
/* A request to the worker of a volume; see worker.h. */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>

#include <jsl/err.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/render/json.h"
#include "app/gateway/volumes/worker.h"
#include "app/http/call.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"

#define REPLY(code)	 FUNCTIONS__VOLUME_REPLY__CODE__##code
#define AUDITED_PATH_MAX 200 /* bytes */

static bool is_import(const struct jsl_volume_request *q)
{
	return q->message.kind == JSL_VOLUME_REQUEST(IMPORT);
}

static bool is_edit(const struct jsl_volume_request *q)
{
	return q->message.kind == JSL_VOLUME_REQUEST(PUT) ||
	       q->message.kind == JSL_VOLUME_REQUEST(REMOVE);
}

/* True if a stream follows the reply. */
static bool is_download(const struct jsl_volume_request *q)
{
	return q->message.kind == JSL_VOLUME_REQUEST(EXPORT) ||
	       q->message.kind == JSL_VOLUME_REQUEST(READ) ||
	       q->message.kind == JSL_VOLUME_REQUEST(BROWSE);
}

void jsl_volume_request_audit(const struct jsl_exchange *x,
			      const struct jsl_volume_request *q)
{
	const char *verb = is_import(q) ? "imported" : "restored";
	char text[JSL_SNAPSHOT_ID_MAX + AUDITED_PATH_MAX + 64];

	if (is_download(q))
		snprintf(text, sizeof(text), "path '/%.*s' %s%s%s", AUDITED_PATH_MAX,
			 q->path,
			 q->message.kind == JSL_VOLUME_REQUEST(READ) ? "read" : "listed",
			 q->snapshot[0] != '\0' ? " from the snapshot " : "",
			 q->snapshot);
	else if (is_edit(q))
		snprintf(text, sizeof(text), "path '/%.*s' %s%s", AUDITED_PATH_MAX,
			 q->path, q->is_uncertain ? "may have been " : "",
			 q->message.kind == JSL_VOLUME_REQUEST(PUT) ? "written"
								    : "removed");
	else if (q->message.kind == JSL_VOLUME_REQUEST(FORGET))
		snprintf(text, sizeof(text), "snapshot %s %sforgotten", q->snapshot,
			 q->is_uncertain ? "may have been " : "");
	else if (q->is_uncertain)
		snprintf(text, sizeof(text), "may have been %s", verb);
	else
		snprintf(text, sizeof(text), "%s%s%s", verb,
			 is_import(q) ? "" : " from the snapshot ", q->snapshot);
	jsl_utf8_mask_controls(text);
	jsl_audit_volume(x->gateway, q->name, text, q->client);
}

static void end_request(struct jsl_exchange *x, void *context)
{
	const struct jsl_gateway_cluster *cluster = &x->gateway->cluster;
	const struct jsl_volume_request *q = context;

	if (q->request_id != 0)
		cluster->cancel_request(cluster->arg, q->request_id);
	if (q->is_uncertain)
		jsl_volume_request_audit(x, q);
}

static const struct jsl_context_type request_context = {
	.size = sizeof(struct jsl_volume_request),
	.cleanup = end_request,
};

struct jsl_volume_request *jsl_volume_request_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &request_context);
}

struct jsl_volume_request *jsl_volume_request_new(struct jsl_exchange *x,
						  struct jsl_reader *r,
						  Functions__VolumeRequest__Kind kind,
						  jsl_volume_reply_fn on_success)
{
	struct jsl_volume_request *q = jsl_exchange_require(x, r, &request_context);

	if (q == NULL)
		return NULL;
	functions__volume_request__init(&q->message);
	q->message.kind = kind;
	q->on_success = on_success;
	jsl_audit_client(x->gateway, x->req, q->client);
	return q;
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
	[REPLY(REPOSITORY)] = {502, "repository_failed"},
	[REPLY(FORBIDDEN)] = {403, "forbidden"},
	[REPLY(WRONG_ENTRY)] = {409, "path_conflict"},
};

static void fail(struct jsl_exchange *x, Functions__VolumeReply__Code code,
		 const char *detail)
{
	const struct error *e =
		&errors[(size_t)code < JSL_COUNT(errors) ? code : REPLY(UNAVAILABLE)];

	jsl_exchange_problem(x, e->status, e->code, detail);
}

static const char *remedy_for(const struct jsl_volume_request *q)
{
	if (q->is_uncertain && is_edit(q))
		return ", so the change is either complete or not made; try again when "
		       "it "
		       "is back";
	if (q->is_uncertain && is_import(q))
		return ", so the volume has either its old data or all of the archive; "
		       "try again when it is back";
	if (q->is_uncertain && q->message.kind == JSL_VOLUME_REQUEST(RESTORE))
		return ", so the volume has either its old data or all of the snapshot; "
		       "try again when it is back";
	if (q->message.kind == JSL_VOLUME_REQUEST(RESTORE))
		return "; try again when it is back, or let an administrator restore the "
		       "snapshot with accept_loss (--accept-loss) if its disk is lost";
	return "; try again when it is back";
}

static void fail_by_worker(struct jsl_exchange *x, const char *cause)
{
	const struct jsl_volume_request *q = jsl_volume_request_of(x);
	char detail[JSL_HTTP_DETAIL_MAX];

	snprintf(detail, sizeof(detail),
		 "worker %" PRIu64 ", which has the %s %s, is unavailable (%s)%s",
		 q->worker,
		 q->message.kind == JSL_VOLUME_REQUEST(LIST) ? "snapshots of" : "volume",
		 q->name, cause, remedy_for(q));
	fail(x, REPLY(UNAVAILABLE), detail);
}

/* ---- the request ---- */

bool jsl_volume_worker_lacks(const struct jsl_exchange *x, uint64_t id, uint64_t feature,
			     bool if_down)
{
	size_t n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(&x->gateway->cluster, &n);

	for (size_t i = 0; i < n; i++)
		if (infos[i].id == id)
			return (infos[i].features & feature) == 0;
	return if_down;
}

bool jsl_volume_worker_is_recent(struct jsl_exchange *x, const Store__VolumeView *view,
				 const char *what)
{
	char detail[JSL_HTTP_DETAIL_MAX];

	if (!jsl_volume_worker_lacks(x, view->volume->worker, JSL_FEATURE_COPIES, false))
		return true;
	snprintf(detail, sizeof(detail),
		 "%s needs version 0.6 on the worker of the volume; upgrade that worker",
		 what);
	jsl_exchange_refuse(
		x, &(Store__RpcReply){.code = STORE__CODE__UPGRADING, .detail = detail});
	return false;
}

/* Explains why the volume cannot do @kind, or returns NULL. */
static const char *find_conflict(const Store__VolumeView *view,
				 Functions__VolumeRequest__Kind kind)
{
	if (view->is_unclaimed && kind == JSL_VOLUME_REQUEST(EXPORT))
		return NULL;
	if (view->is_old_copy)
		return "this is an old copy of the volume, which can only be exported, "
		       "adopted or deleted; the name of its function means the current "
		       "data";
	if (view->is_unclaimed)
		return "the volume is unclaimed, so an administrator must adopt it first";
	if (view->volume->state == STORE__VOLUME__STATE__CREATING)
		return "the volume is still being created; try again when it is ready";
	if (view->volume->state == STORE__VOLUME__STATE__DELETING)
		return "the volume is being deleted";
	if (view->volume->move != NULL && kind != JSL_VOLUME_REQUEST(LIST))
		return "the volume is being moved; try again when it has arrived";
	return NULL;
}

bool jsl_volume_request_aim(struct jsl_exchange *x, const Store__VolumeView *view)
{
	struct jsl_volume_request *q = jsl_volume_request_of(x);
	const char *conflict = find_conflict(view, q->message.kind);
	const Store__Volume *v = view->volume;
	bool awaits_disk = view->disk != NULL && view->usage == NULL &&
			   q->message.kind != JSL_VOLUME_REQUEST(LIST);

	q->message.id = v->id;
	q->message.generation = v->generation;
	q->message.owner = v->owner;
	q->message.has_is_old_copy = q->message.is_old_copy = view->is_unclaimed;
	q->worker = v->worker;
	snprintf(q->name, sizeof(q->name), "%s", v->name);
	if (conflict != NULL)
		jsl_exchange_problem(x, 409, "volume_conflict", conflict);
	else if (awaits_disk)
		fail(x, REPLY(UNAVAILABLE),
		     "no worker has attached the disk of the volume; try again when "
		     "jsl-client disks shows it as ready");
	return conflict == NULL && !awaits_disk;
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_exchange *x = arg;
	struct jsl_volume_request *q = jsl_volume_request_of(x);
	jsl_autorelease Functions__VolumeReply *m = jsl_store_unpack(
		&functions__volume_reply__descriptor, jsl_store_bytes(reply->data));

	q->request_id = 0;
	q->is_uncertain &= m == NULL && reply->sent;
	if (reply->err != 0)
		fail_by_worker(x, jsl_strerror(reply->err));
	else if (m == NULL)
		fail_by_worker(x, "its reply is invalid");
	else if (m->code != REPLY(OK))
		fail(x, m->code, m->message != NULL ? m->message : "");
	else if (is_download(q) && reply->stream == NULL)
		fail_by_worker(x, "it has sent no archive");
	else
		q->on_success(x, q, m, reply->stream);
}

void jsl_volume_request_send(struct jsl_exchange *x)
{
	const struct jsl_gateway_cluster *cluster = &x->gateway->cluster;
	struct jsl_volume_request *q = jsl_volume_request_of(x);
	struct jsl_stream *copy = jsl_steal(&q->copy);
	struct jsl_stream *archive = copy != NULL ? copy : jsl_http_call_stream(x->req);
	jsl_autounref struct jsl_blob *request =
		jsl_message_pack(JSL_MESSAGE_VOLUME, &q->message.base);
	int r;

	if (request == NULL) {
		jsl_exchange_unavailable(x, "out of memory");
		return;
	}
	r = cluster->request_stream(cluster->arg, q->worker, request, archive, 0,
				    on_reply, x, &q->request_id);
	if (r < 0)
		fail_by_worker(x, jsl_strerror(r));
	else if (copy == NULL) /* a failed clone leaves no volume (S53) */
		q->is_uncertain = is_import(q) || is_edit(q) ||
				  (q->message.snapshot != NULL && !is_download(q));
}

void jsl_volume_respond_replaced(struct jsl_exchange *x,
				 const struct jsl_volume_request *q,
				 const Functions__VolumeReply *reply,
				 struct jsl_stream *archive)
{
	json_t *o = json_pack("{s:o,s:o}", "bytes", jsl_json_integer(reply->bytes),
			      "files", jsl_json_integer(reply->files));

	(void)archive;
	if (reply->message != NULL && reply->message[0] != '\0')
		jsl_json_set(&o, "warning", jsl_json_text(reply->message));
	jsl_volume_request_audit(x, q);
	jsl_exchange_respond(x, 200, o);
}

void jsl_volume_respond_removed(struct jsl_exchange *x,
				const struct jsl_volume_request *q,
				const Functions__VolumeReply *reply,
				struct jsl_stream *archive)
{
	(void)reply;
	(void)archive;
	jsl_volume_request_audit(x, q);
	jsl_exchange_no_content(x, NULL);
}
