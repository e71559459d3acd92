/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Uploads at a voter; see receive.h. Requests may overtake each other, so a part waits
 * for its UPLOAD and for the parts before it. Parts that arrive after the end of their
 * upload wait in the same way, until the gateway cancels them.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/transfer/core/fanout.h"
#include "app/transfer/receive.h"
#include "base/cleanup.h"
#include "base/list.h"
#include "base/map.h"

#define OPEN_MAX (JSL_FANOUT_WINDOW_MAX + 1) /* requests of an upload */

struct request {
	struct jsl_map_node by_id;
	struct jsl_list node; /* in the requests of its upload */
	struct upload *upload;
	struct jsl_transfer_message m;
	struct jsl_blob *data; /* has the bytes of a part that waits; else NULL */
};

struct upload {
	struct jsl_map_node by_id; /* with the id of its gateway */
	struct jsl_receiver *receiver;
	struct jsl_list requests;
	size_t n_requests;
	struct jsl_transfer_message head; /* its UPLOAD; zero until that arrives */
	struct jsl_keeper_upload admission;
	struct jsl_disk_writer *writer;
	uint64_t received, written; /* bytes that the disk was given, and has taken */
	const struct jsl_disk_result *failure; /* borrowed, while that ends it */
	bool is_sealing;		       /* the result of the seal ends it */
};

struct jsl_receiver {
	struct jsl_receiver_opts opts;
	struct jsl_map uploads, requests;
	bool is_stopping;
};

/* @reply is NULL for a request that was cancelled. */
static void end_request(struct request *q, const struct jsl_transfer_message *reply)
{
	struct jsl_receiver *r = q->upload->receiver;

	if (reply != NULL)
		jsl_net_answer(r->opts.net, q->by_id.key.lo, reply);
	q->upload->n_requests--;
	jsl_list_remove(&q->node);
	jsl_map_remove(&r->requests, &q->by_id);
	jsl_blob_unref(q->data);
	free(q);
}

/* The gateway takes the first of these replies, so they are all the same. */
static void end(struct upload *u, const struct jsl_transfer_message *reply)
{
	struct jsl_receiver *r = u->receiver;

	jsl_disk_abort(u->writer);
	jsl_disk_forget(r->opts.disk, u);
	r->opts.abort(r->opts.arg, &u->admission, u->failure);
	jsl_list_foreach_safe (it, &u->requests)
		end_request(jsl_container_of(it, struct request, node), reply);
	jsl_map_remove(&r->uploads, &u->by_id);
	free(u);
}

/* Returns false, for the callers that say whether @u still exists. */
static bool refuse(struct upload *u, enum jsl_transfer_kind kind, const char *why)
{
	struct jsl_transfer_message reply = jsl_net_refusal(kind, why);

	end(u, &reply);
	return false;
}

/* The client gets the cause without the paths in the disk's own text. */
static bool refuse_for_error(struct upload *u, int err)
{
	if (err == -ENOSPC || err == -EDQUOT)
		return refuse(u, JSL_TRANSFER_FULL,
			      "the disk of a voter has no room for the file: free some "
			      "space in its data directory");
	return refuse(u, JSL_TRANSFER_FAILED, strerror(-err));
}

static void refuse_for_disk(struct upload *u, const struct jsl_disk_result *failure)
{
	u->failure = failure;
	refuse_for_error(u, failure->err);
}

/* Returns false after a refusal. */
static bool admit(struct upload *u, uint64_t received)
{
	static const enum jsl_transfer_kind kinds[] = {
		[JSL_FILES_TOO_LARGE] = JSL_TRANSFER_TOO_LARGE,
		[JSL_FILES_QUOTA] = JSL_TRANSFER_QUOTA,
		[JSL_FILES_FULL] = JSL_TRANSFER_FULL,
	};
	const struct jsl_receiver_opts *opts = &u->receiver->opts;
	bool is_announced = u->head.size != JSL_TRANSFER_SIZE_UNKNOWN;
	struct jsl_files_refusal refusal;
	enum jsl_files_verdict verdict;

	if (received > u->head.size)
		return refuse(u, JSL_TRANSFER_FAILED,
			      "the file exceeds its announced size");
	verdict =
		opts->admit(opts->arg, &u->admission,
			    is_announced ? u->head.size : received, u->written, &refusal);
	return verdict == JSL_FILES_ADMITTED || refuse(u, kinds[verdict], refusal.text);
}

/* The part that begins at @offset and waits or not, or NULL. */
static struct request *find_part(struct upload *u, uint64_t offset, bool waits)
{
	jsl_list_foreach (it, &u->requests) {
		struct request *q = jsl_container_of(it, struct request, node);

		if (q->m.kind == JSL_TRANSFER_PART && q->m.offset == offset &&
		    (q->data != NULL) == waits)
			return q;
	}
	return NULL;
}

static void on_sealed(void *arg, const struct jsl_disk_result *result)
{
	struct jsl_transfer_message reply = {.kind = JSL_TRANSFER_OK};
	struct upload *u = arg;
	const struct jsl_receiver_opts *opts = &u->receiver->opts;

	if (result->err < 0 && result->err != -EBADMSG) {
		refuse_for_disk(u, result);
		return;
	}
	if (result->err == 0)
		opts->sealed(opts->arg, &u->admission, &result->file);
	else
		reply.kind = JSL_TRANSFER_WRONG_HASH;
	reply.size = result->file.size;
	memcpy(reply.sha256, result->file.sha256, JSL_SHA256_LEN);
	end(u, &reply);
}

static void seal(struct upload *u)
{
	struct jsl_disk_file expected = {.size = u->received};

	memcpy(expected.sha256, u->head.sha256, JSL_SHA256_LEN);
	u->is_sealing = true;
	jsl_disk_seal(jsl_steal(&u->writer), u->head.has_sha256 ? &expected : NULL,
		      on_sealed, u);
}

/* The last part is confirmed with the seal, so that its timeout covers the sync. */
static void confirm(struct request *part)
{
	static const struct jsl_transfer_message ok = {.kind = JSL_TRANSFER_OK};

	part->upload->written += part->m.bytes.len;
	if (!part->m.is_last)
		end_request(part, &ok);
}

static void on_written(void *arg, const struct jsl_disk_result *result)
{
	struct upload *u = arg;
	struct request *part = find_part(u, u->written, false);

	if (result->err < 0)
		refuse_for_disk(u, result);
	else if (part != NULL)
		confirm(part);
}

/* Returns false if @part has ended its upload, or was the last one. */
static bool write_part(struct upload *u, struct request *part)
{
	size_t len = part->m.bytes.len, at = jsl_blob_len(part->data) - len;
	bool is_last = part->m.is_last;
	int err = 0;

	if (!admit(u, u->received + len))
		return false;
	if (len > 0)
		err = jsl_disk_write(u->writer, part->data, at, len, on_written, u);
	if (err < 0)
		return refuse_for_error(u, err);
	u->received += len;
	jsl_blob_unref(jsl_steal(&part->data));
	if (len == 0)
		confirm(part);
	if (is_last)
		seal(u);
	return !is_last;
}

static void write_parts(struct upload *u)
{
	struct request *part;

	while (u->writer != NULL && (part = find_part(u, u->received, true)) != NULL)
		if (!write_part(u, part))
			return;
}

/* Returns false after a refusal. */
static bool begin(struct upload *u, const struct jsl_transfer_message *head)
{
	int err;

	u->head = *head;
	u->admission.owner = head->owner;
	u->admission.sha256 = head->has_sha256 ? u->head.sha256 : NULL;
	err = jsl_disk_begin(u->receiver->opts.disk, &u->writer);
	return err == 0 || refuse_for_error(u, err);
}

/* Returns NULL without memory. */
static struct upload *upload_of(struct jsl_receiver *r, struct jsl_key id)
{
	struct jsl_map_node *node = jsl_map_get(&r->uploads, id);
	struct upload *u;

	if (node != NULL)
		return jsl_container_of(node, struct upload, by_id);
	u = calloc(1, sizeof(*u));
	if (u == NULL || jsl_map_put(&r->uploads, id, &u->by_id) < 0) {
		free(u);
		return NULL;
	}
	u->receiver = r;
	jsl_list_init(&u->requests);
	return u;
}

/* Returns NULL, or why @u cannot take the request. */
static const char *add_request(struct upload *u, const struct jsl_node_request *request,
			       const struct jsl_transfer_message *m)
{
	struct jsl_receiver *r = u->receiver;
	struct request *q;

	if (r->is_stopping)
		return "it is stopping";
	if (m->kind == JSL_TRANSFER_UPLOAD && u->head.kind == JSL_TRANSFER_UPLOAD)
		return "the upload has begun twice";
	if (u->n_requests == OPEN_MAX)
		return "the gateway has exceeded its window";
	q = calloc(1, sizeof(*q));
	if (q == NULL ||
	    jsl_map_put(&r->requests, jsl_key_u64(request->id), &q->by_id) < 0) {
		free(q);
		return "it is out of memory";
	}
	q->upload = u;
	q->m = *m;
	if (m->kind == JSL_TRANSFER_PART)
		q->data = jsl_blob_ref(request->data);
	jsl_list_push_back(&u->requests, &q->node);
	u->n_requests++;
	return NULL;
}

/* A seal goes on, because the keeper must hear of each file. */
static void give_up(struct upload *u, const char *why)
{
	if (!u->is_sealing)
		refuse(u, JSL_TRANSFER_FAILED, why);
}

void jsl_receiver_take(struct jsl_receiver *r, const struct jsl_node_request *request,
		       const struct jsl_transfer_message *m)
{
	struct upload *u = upload_of(r, (struct jsl_key){request->from.id, m->upload});
	const char *why = u != NULL ? add_request(u, request, m) : "it is out of memory";
	struct jsl_transfer_message reply;

	if (why == NULL) {
		if (m->kind == JSL_TRANSFER_PART || begin(u, m))
			write_parts(u);
		return;
	}
	reply = jsl_net_refusal(JSL_TRANSFER_FAILED, why);
	jsl_net_answer(r->opts.net, request->id, &reply);
	if (u != NULL)
		give_up(u, why);
}

void jsl_receiver_cancel(struct jsl_receiver *r, uint64_t id)
{
	struct jsl_map_node *node = jsl_map_get(&r->requests, jsl_key_u64(id));
	struct request *q;
	struct upload *u;

	if (node == NULL)
		return;
	q = jsl_container_of(node, struct request, by_id);
	u = q->upload;
	end_request(q, NULL);
	give_up(u, "the gateway has given up the upload");
}

static struct upload *next_upload(struct jsl_receiver *r, struct upload *u)
{
	struct jsl_map_node *node =
		jsl_map_next(&r->uploads, u != NULL ? &u->by_id : NULL);

	return node != NULL ? jsl_container_of(node, struct upload, by_id) : NULL;
}

void jsl_receiver_stop(struct jsl_receiver *r)
{
	r->is_stopping = true;
	for (struct upload *u = next_upload(r, NULL), *next; u != NULL; u = next) {
		next = next_upload(r, u);
		give_up(u, "it is stopping");
	}
}

struct jsl_receiver *jsl_receiver_new(const struct jsl_receiver_opts *opts)
{
	struct jsl_receiver *r = calloc(1, sizeof(*r));

	if (r == NULL)
		return NULL;
	r->opts = *opts;
	jsl_map_init(&r->uploads, 0); /* no client chooses these keys */
	jsl_map_init(&r->requests, 0);
	return r;
}

void jsl_receiver_free(struct jsl_receiver *r)
{
	struct upload *u;

	if (r == NULL)
		return;
	while ((u = next_upload(r, NULL)) != NULL)
		end(u, NULL);
	jsl_map_deinit(&r->uploads);
	jsl_map_deinit(&r->requests);
	free(r);
}
