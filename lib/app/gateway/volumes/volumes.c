/* SPDX-License-Identifier: BSD-2-Clause */
/* The routes for the records of volumes; see volumes.h. */

#include "config.h"

#include <string.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/render/volume.h"
#include "app/gateway/volumes/volumes.h"
#include "app/store/model/disks.h"

const struct jsl_field jsl_fields_resize_volume[] = {
	{"volume_mb", .kind = JSL_FIELD_NUMBER, .required = true, .min = 1,
	 .max = 1048576},
	{0},
};

const struct jsl_field jsl_fields_adopt_volume[] = {
	{"owner", .kind = JSL_FIELD_TEXT, .member = "key_name",
	 .is_ok = jsl_fields_is_owner,
	 .rule = "the name of an API key, or " JSL_STORE_ADMIN_NAME},
	{"accept_loss", .kind = JSL_FIELD_BOOL},
	{0},
};

const struct jsl_field jsl_fields_move_volume[] = {
	{"worker", .kind = JSL_FIELD_NUMBER, .min = 1, .max = INT64_MAX},
	{"volume_disk", .kind = JSL_FIELD_TEXT, .instead_of = "worker",
	 .is_ok = jsl_disk_is_name, .rule = "the name of a disk"},
	{0},
};

/* An id has the form of a name too. */
static bool read_name(struct jsl_exchange *x, struct jsl_reader *r, Store__RpcRequest *q)
{
	q->name = x->name;
	return jsl_fields_is_name(x->name) ||
	       jsl_reader_refuse(r, 400,
				 "a volume is named by its id, or by the name of its "
				 "function without @VERSION");
}

/* ---- reading ---- */

static void show_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_volumes; i++)
		jsl_json_append(&array, jsl_render_volume(reply->volumes[i]));
	jsl_exchange_respond(x, 200, json_pack("{s:o}", "volumes", array));
}

void jsl_api_volumes(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	(void)r;
	q.kind = JSL_STORE_RPC(VOLUMES);
	jsl_exchange_rpc(x, &q, 0, show_all);
}

void jsl_volume_fetch(struct jsl_exchange *x, struct jsl_reader *r, jsl_exchange_fn fn)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(VOLUMES);
	if (read_name(x, r, &q))
		jsl_exchange_rpc(x, &q, 0, fn);
}

static void show_one(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 200, jsl_render_volume(reply->volumes[0]));
}

void jsl_api_volume(struct jsl_exchange *x, struct jsl_reader *r)
{
	jsl_volume_fetch(x, r, show_one);
}

/* ---- changing ---- */

void jsl_api_resize_volume(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_bytes body;

	q.kind = JSL_STORE_RPC(RESIZE_VOLUME);
	if (!read_name(x, r, &q) || !jsl_exchange_text(x, r, &body))
		return;
	if (body.len == 0)
		jsl_reader_refuse(
			r, 400,
			"the body must have the size, as in {\"volume_mb\":2048}");
	else if (jsl_reader_json(r, jsl_fields_resize_volume, &q.base, body))
		jsl_audit_rpc(x, &q, show_one);
}

void jsl_api_delete_volume(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(DELETE_VOLUME);
	if (read_name(x, r, &q))
		jsl_audit_rpc(x, &q, jsl_exchange_no_content);
}

void jsl_api_adopt_volume(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_bytes body;

	q.kind = JSL_STORE_RPC(ADOPT_VOLUME);
	if (!read_name(x, r, &q) || !jsl_exchange_text(x, r, &body) ||
	    (body.len > 0 && !jsl_reader_json(r, jsl_fields_adopt_volume, &q.base, body)))
		return;
	if (q.key_name != NULL && strcmp(q.key_name, JSL_STORE_ADMIN_NAME) == 0)
		q.key_name = NULL;
	q.has_accept_loss = q.accept_loss; /* false needs no new format (S17) */
	jsl_audit_rpc(x, &q, show_one);
}

/* ---- moving ---- */

static void show_move(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 202, jsl_render_volume(reply->volumes[0]));
}

void jsl_volume_begin_move(struct jsl_exchange *x, struct jsl_reader *r,
			   Store__RpcRequest *q)
{
	if (read_name(x, r, q))
		jsl_audit_rpc(x, q, show_move);
}

void jsl_api_move_volume(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_bytes body;

	q.kind = JSL_STORE_RPC(MOVE_VOLUME);
	if (!jsl_exchange_text(x, r, &body) ||
	    (body.len > 0 && !jsl_reader_json(r, jsl_fields_move_volume, &q.base, body)))
		return;
	if (q.has_worker || q.volume_disk != NULL)
		jsl_volume_begin_move(x, r, &q);
	else
		jsl_reader_refuse(
			r, 400,
			"the body must name a worker, as in {\"worker\":2}, or a "
			"disk, as in {\"volume_disk\":\"safe\"}");
}
