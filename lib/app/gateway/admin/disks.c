/* SPDX-License-Identifier: BSD-2-Clause */
/* The routes for replicated disks; see disks.h. The store judges a definition. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/gateway/admin/disks.h"
#include "app/gateway/core/audit.h"
#include "app/gateway/render/disk.h"

#define ID_DIGITS 16

const struct jsl_field jsl_fields_move_disk[] = {
	{"worker", .kind = JSL_FIELD_NUMBER, .required = true, .min = 1,
	 .max = INT64_MAX},
	{0},
};

const struct jsl_field jsl_fields_resize_disk[] = {
	{"size_gb", .kind = JSL_FIELD_NUMBER, .required = true, .min = 1,
	 .max = JSL_DISK_GB_MAX},
	{0},
};

const struct jsl_field jsl_fields_delete_disk[] = {
	{"accept_loss", .kind = JSL_FIELD_BOOL},
	{0},
};

static bool read_name(struct jsl_exchange *x, struct jsl_reader *r, Store__RpcRequest *q)
{
	q->name = x->name;
	return jsl_disk_is_name(x->name) ||
	       jsl_reader_refuse(r, 400,
				 "the name of a disk must be a lower-case letter, and up "
				 "to 31 more of a-z, 0-9, _ and -");
}

/* ---- definitions, whose options fit into no table of fields ---- */

static bool read_text(struct jsl_reader *r, char **ret_text)
{
	struct jsl_bytes text;

	if (!jsl_reader_string(r, &text))
		return false;
	if (memchr(text.data, '\0', text.len) != NULL)
		return jsl_reader_refuse(r, 400, "%s must have no NUL", r->path);
	*ret_text = jsl_reader_copy(r, text);
	return *ret_text != NULL;
}

static bool read_option(struct jsl_reader *r, const char *name, void *arg)
{
	Store__DiskOption *o = jsl_reader_message(r, &store__disk_option__descriptor);
	Store__Disk *d = arg;

	if (o == NULL)
		return false;
	if (d->n_options == JSL_DISK_OPTIONS_MAX)
		return jsl_reader_refuse(r, 400, "a disk has at most %d options",
					 JSL_DISK_OPTIONS_MAX);
	d->options[d->n_options++] = o;
	o->name = (char *)name;
	return read_text(r, &o->value);
}

static bool read_size(struct jsl_reader *r, Store__Disk *d)
{
	double n;

	if (!jsl_reader_real(r, &n))
		return false;
	if (n < 1 || n > JSL_DISK_GB_MAX || n > (uint32_t)n)
		return jsl_reader_refuse(
			r, 400, "size_gb (--size-gb) must be a whole number from 1 to %d",
			JSL_DISK_GB_MAX);
	d->size_gb = (uint32_t)n;
	return true;
}

static bool read_id(struct jsl_reader *r, Store__Disk *d)
{
	const char *id;

	if (!jsl_reader_word(r, &id))
		return false;
	d->id = strtoull(id, NULL, 16);
	if (strlen(id) == ID_DIGITS && strspn(id, "0123456789abcdef") == ID_DIGITS &&
	    d->id != 0 && d->id != UINT64_MAX)
		return true;
	return jsl_reader_refuse(r, 400,
				 "id (--id) must be the 16 hexadecimal digits that the "
				 "disk got at its creation");
}

static bool read_field(struct jsl_reader *r, const char *name, void *arg)
{
	const Store__RpcRequest *q = arg;
	bool has_id = q->kind == JSL_STORE_RPC(ADOPT_DISK);

	if (strcmp(name, "driver") == 0)
		return read_text(r, &q->disk->driver);
	if (strcmp(name, "size_gb") == 0)
		return read_size(r, q->disk);
	if (strcmp(name, "options") == 0)
		return jsl_reader_object(r, read_option, q->disk);
	if (strcmp(name, "id") == 0 && has_id)
		return read_id(r, q->disk);
	return jsl_reader_refuse(
		r, 400, "the field '%s' is unknown; there are:%s driver size_gb options",
		r->path, has_id ? " id" : "");
}

/* Without a field in the @body, an adoption keeps the definition of the record. */
static bool read_definition(struct jsl_reader *r, struct jsl_bytes body,
			    Store__RpcRequest *q)
{
	Store__Disk *d = jsl_reader_message(r, &store__disk__descriptor);

	if (d == NULL)
		return false;
	d->name = q->name;
	d->driver = (char *)"";
	d->options = jsl_reader_alloc(r, JSL_DISK_OPTIONS_MAX * sizeof(void *));
	q->disk = d;
	if (d->options == NULL ||
	    (body.len > 0 && !jsl_reader_walk(r, body, read_field, q)))
		return false;
	if (r->values == 0 && q->kind == JSL_STORE_RPC(ADOPT_DISK))
		q->disk = NULL;
	return true;
}

/* ---- reading ---- */

static void show_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_disks; i++)
		jsl_json_append(&array, jsl_render_disk(reply->disks[i]));
	jsl_exchange_respond(x, 200, json_pack("{s:o}", "disks", array));
}

void jsl_api_disks(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	(void)r;
	q.kind = JSL_STORE_RPC(DISKS);
	jsl_exchange_rpc(x, &q, 0, show_all);
}

static void show_one(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, 200, jsl_render_disk(reply->disks[0]));
}

void jsl_api_disk(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(DISKS);
	if (read_name(x, r, &q))
		jsl_exchange_rpc(x, &q, 0, show_one);
}

/* ---- changing ---- */

static void show_change(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	if (reply->n_disks == 0)
		jsl_exchange_no_content(x, reply);
	else
		jsl_exchange_respond(x, 202, jsl_render_disk(reply->disks[0]));
}

/* Without @fields, the body is a definition. */
static void change(struct jsl_exchange *x, struct jsl_reader *r,
		   Store__RpcRequest__Kind kind, const struct jsl_field *fields)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	struct jsl_bytes body;

	q.kind = kind;
	if (!read_name(x, r, &q) || !jsl_exchange_text(x, r, &body))
		return;
	if (fields != NULL && body.len == 0)
		jsl_reader_refuse(r, 400, "the body needs the field %s", fields->name);
	else if (fields != NULL ? jsl_reader_json(r, fields, &q.base, body)
				: read_definition(r, body, &q))
		jsl_audit_rpc(x, &q, show_change);
}

void jsl_api_create_disk(struct jsl_exchange *x, struct jsl_reader *r)
{
	change(x, r, JSL_STORE_RPC(CREATE_DISK), NULL);
}

void jsl_api_adopt_disk(struct jsl_exchange *x, struct jsl_reader *r)
{
	change(x, r, JSL_STORE_RPC(ADOPT_DISK), NULL);
}

void jsl_api_move_disk(struct jsl_exchange *x, struct jsl_reader *r)
{
	change(x, r, JSL_STORE_RPC(MOVE_DISK), jsl_fields_move_disk);
}

void jsl_api_resize_disk(struct jsl_exchange *x, struct jsl_reader *r)
{
	change(x, r, JSL_STORE_RPC(RESIZE_DISK), jsl_fields_resize_disk);
}

void jsl_api_delete_disk(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(DELETE_DISK);
	if (read_name(x, r, &q) &&
	    jsl_reader_query(r, jsl_fields_delete_disk, &q.base, jsl_http_query(x->req)))
		jsl_audit_rpc(x, &q, show_change);
}
