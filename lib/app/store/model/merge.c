/* SPDX-License-Identifier: BSD-2-Clause */
/* Merges a partial request with a stored one; see merge.h. */

#include <ctype.h>
#include <string.h>

#include "app/store/model/fields.h"
#include "app/store/model/limits.h"
#include "app/store/model/merge.h"

#define LIMIT_PREFIX "limits."

/* ---- resets ---- */

/* Each of these returns false if @name is no field of its kind. */

static bool reset_setting(Store__Request *r, const char *name)
{
	static const Store__Texts none = STORE__TEXTS__INIT;
	static const Store__Files no_files = STORE__FILES__INIT;
	static const Store__Schedules no_schedules = STORE__SCHEDULES__INIT;

	if (strcmp(name, "access") == 0)
		JSL_STORE_SET(r, access, STORE__ACCESS__ACCESS_KEYS);
	else if (strcmp(name, "access_log") == 0)
		JSL_STORE_SET(r, access_log, false);
	else if (strcmp(name, "is_private") == 0)
		JSL_STORE_SET(r, is_private, false);
	else if (strcmp(name, "schedule") == 0)
		r->schedule = (char *)"";
	else if (strcmp(name, "schedules") == 0)
		r->schedules = (Store__Schedules *)&no_schedules;
	else if (strcmp(name, "domains") == 0)
		r->domains = (Store__Texts *)&none;
	else if (strcmp(name, "statement") == 0)
		JSL_STORE_SET(r, statement, (ProtobufCBinaryData){0});
	else if (strcmp(name, "starter") == 0)
		r->starter = (Store__Files *)&no_files;
	else
		return false;
	return true;
}

static bool reset_limit(Store__Limits *limits, const char *name)
{
#define RESET(field)                                  \
	if (strcmp(name, LIMIT_PREFIX #field) == 0) { \
		limits->field = 0;                    \
		return true;                          \
	}
	JSL_FIELDS_EACH_LIMIT(RESET)
#undef RESET
	return false;
}

/* A number keeps its value and only loses its flag, which suffices for inheritance. */
static bool reset_field(Store__Request *r, const char *name)
{
	const ProtobufCFieldDescriptor *d =
		protobuf_c_message_descriptor_get_field_by_name(r->base.descriptor, name);

	if (d == NULL)
		return false;
	if (d->type == PROTOBUF_C_TYPE_MESSAGE || d->type == PROTOBUF_C_TYPE_STRING)
		memset((char *)r + d->offset, 0, sizeof(void *));
	else
		memset((char *)r + d->quantifier_offset, 0, sizeof(protobuf_c_boolean));
	return true;
}

const char *jsl_merge_bad_reset(const Store__RpcRequest *rpc)
{
	Store__Request request = STORE__REQUEST__INIT;
	Store__Limits limits = STORE__LIMITS__INIT;

	for (size_t i = 0; i < rpc->n_resets; i++)
		if (!reset_field(&request, rpc->resets[i]) &&
		    !reset_limit(&limits, rpc->resets[i]))
			return rpc->resets[i];
	return NULL;
}

void jsl_merge_reset_settings(Store__Request *own, const Store__RpcRequest *rpc)
{
	for (size_t i = 0; i < rpc->n_resets; i++)
		(void)reset_setting(own, rpc->resets[i]);
}

bool jsl_merge_is_only_settings(const Store__Request *own, const Store__RpcRequest *rpc)
{
	Store__Request copy = *own;

	for (size_t i = 0; i < rpc->n_resets; i++)
		if (!reset_setting(&copy, rpc->resets[i]))
			return false;
	return jsl_plan_is_only_settings(&copy);
}

/* Unchanged limits keep their encoding, so that they cause no new version. */
static void merge_limits(struct jsl_plan *p, const Store__RpcRequest *rpc,
			 Store__Limits *stored)
{
	Store__Limits kept = jsl_limits_merge(stored, NULL);

	for (size_t i = 0; i < rpc->n_resets; i++)
		(void)reset_limit(&kept, rpc->resets[i]);
	if (kept.memory_mb == 0)
		kept.higher_memory_mb = false;
	if (kept.processes == 0)
		kept.higher_processes = false;
	p->merged_limits = jsl_limits_merge(p->request.limits, &kept);
	p->request.limits =
		jsl_limits_equal(&p->merged_limits, stored) ? stored : &p->merged_limits;
	p->function_limits = NULL;
}

/* ---- the stored fields that a request contradicts ---- */

static void drop_replaced_code(Store__Request *kept, const Store__Request *own)
{
	bool has_class_path = own->class_path != NULL && own->class_path->n_of > 0;

	if (jsl_plan_has_code(own)) {
		kept->sources = NULL;
		kept->has_archive = false;
	}
	if (own->sources != NULL || own->main_jar != NULL)
		kept->class_path = NULL;
	if (own->sources != NULL || has_class_path)
		kept->main_jar = NULL;
	if (own->sources != NULL || own->main_jar != NULL || has_class_path)
		kept->has_extract = false;
}

static void drop_replaced_entry(Store__Request *kept, const Store__Request *own)
{
	if (own->handler != NULL)
		kept->main = NULL;
	if (own->handler != NULL && kept->server)
		kept->has_server = false;
	if (own->handler != NULL)
		kept->has_background = false;
	if (own->background)
		kept->has_hibernate = kept->has_event = false;
	if (own->main != NULL || own->server || own->background)
		kept->handler = NULL;
	if (own->has_server ? own->server : kept->has_server && kept->server) {
		kept->has_event = false;
	} else {
		kept->has_port = false;
		kept->has_max_streams = false;
		kept->has_loopback_clients = false;
		kept->health_path = NULL;
	}
	if (!jsl_plan_has_health_path(own->health_path != NULL ? own : kept))
		kept->has_health_port = false;
}

static bool is_in_identifier(uint8_t c)
{
	return isalnum(c) || c == '_' || c >= 0x80;
}

static bool has_identifier(const Store__Files *sources, const char *name, size_t len)
{
	for (size_t i = 0; sources != NULL && i < sources->n_of; i++) {
		ProtobufCBinaryData text = sources->of[i]->text;

		for (size_t start = 0, end; start < text.len; start = end + 1) {
			end = start;
			while (end < text.len && is_in_identifier(text.data[end]))
				end++;
			if (end - start == len &&
			    memcmp(text.data + start, name, len) == 0)
				return true;
		}
	}
	return false;
}

/* True if the new sources of @own no longer mention the class of the stored handler. */
static bool renames_handler(const Store__Request *own, const Store__Request *stored)
{
	const char *name;
	size_t len = 0;

	if (stored->handler == NULL || own->sources == NULL)
		return false;
	name = stored->handler + strcspn(stored->handler, ":");
	for (; name > stored->handler && is_in_identifier((uint8_t)name[-1]); name--)
		len++;
	return (stored->has_archive || has_identifier(stored->sources, name, len)) &&
	       !has_identifier(own->sources, name, len);
}

void jsl_merge(struct jsl_plan *p, const Store__Request *own,
	       const Store__RpcRequest *rpc, const Store__Request *stored)
{
	Store__Request kept = *stored, *r = &p->request;

	for (size_t i = 0; i < rpc->n_resets; i++)
		(void)reset_field(&kept, rpc->resets[i]);
	drop_replaced_code(&kept, own);
	drop_replaced_entry(&kept, own);
	/* If the search finds no other handler, the deployment keeps the stored one and
	 * fails. So a handler never becomes a program by accident. */
	if (rpc->kind == JSL_STORE_RPC(FIND_HANDLER) && renames_handler(own, stored))
		kept.handler = NULL;
	*r = *own;
	jsl_fields_inherit(r, &kept,
			   jsl_plan_inherited_groups(own, &kept) | JSL_INHERIT_CODE |
				   JSL_INHERIT_ENTRY);
	if (jsl_plan_has_instances(r))
		jsl_fields_inherit(r, &kept, JSL_INHERIT_INSTANCE);
	merge_limits(p, rpc, kept.limits);
	jsl_merge_reset_settings(r, rpc);
}
