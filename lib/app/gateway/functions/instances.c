/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The instances of a function and their thread dumps; see instances.h. The gateway asks
 * the workers, so it needs no leader. A dump comes from the function, and is never more
 * than a string in JSON.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "app/gateway/functions/instances.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/worker_query.h"
#include "app/gateway/render/json.h"
#include "base/util.h"

#define DUMPS_TIMEOUT_MS 15000 /* longer than the runner waits for a dump */

/* ---- ids ---- */

/* Users see it as WORKER-NUMBER. All zero: any instance. */
struct instance_id {
	uint64_t worker, number;
};

/* Reads a positive number and the character @end, and advances *@text. 0: no such text.
 */
static uint64_t take_number(const char **text, char end)
{
	char *rest;
	uint64_t n;

	if (!isdigit((unsigned char)**text))
		return 0;
	errno = 0;
	n = strtoull(*text, &rest, 10);
	if (errno != 0 || *rest != end)
		return 0;
	*text = rest + 1;
	return n;
}

static struct instance_id parse_id(const char *text)
{
	struct instance_id id = {.worker = take_number(&text, '-')};

	if (id.worker != 0)
		id.number = take_number(&text, '\0');
	return id;
}

bool jsl_instances_is_id(const char *text)
{
	return parse_id(text).number != 0;
}

static json_t *id_json(uint64_t worker, uint64_t number)
{
	return json_sprintf("%" PRIu64 "-%" PRIu64, worker, number);
}

/* ---- all routes ---- */

static json_t *version_json(uint64_t version)
{
	return version != 0 ? jsl_json_integer(version) : json_null();
}

void jsl_instances_ask(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_worker_query_opts opts, const char *instance)
{
	struct instance_id id = parse_id(instance != NULL ? instance : "");
	const Store__Endpoint *e = jsl_named_function_if_owner(x, r, "instances");
	Functions__InstancesQuery q = FUNCTIONS__INSTANCES_QUERY__INIT;

	if (e == NULL)
		return;
	q.name = e->name;
	q.owner = e->owner;
	if (!jsl_qualifier_is_newest(&x->qualifier))
		JSL_STORE_SET(&q, version, e->version);
	JSL_STORE_SET(&q, instance, id.number);
	opts.query = &q.base;
	opts.worker = id.worker;
	opts.arg = x;
	if (!jsl_worker_query_attach(x, &opts))
		jsl_reader_refuse(r, 503, "out of memory");
}

/* ---- the list ---- */

static const char *state_str(Functions__Instance__State state)
{
	switch (state) {
	case FUNCTIONS__INSTANCE__STATE__CANDIDATE: return "candidate";
	case FUNCTIONS__INSTANCE__STATE__STARTING: return "starting";
	case FUNCTIONS__INSTANCE__STATE__IDLE: return "idle";
	case FUNCTIONS__INSTANCE__STATE__BUSY: return "busy";
	case FUNCTIONS__INSTANCE__STATE__UNHEALTHY: return "unhealthy";
	case FUNCTIONS__INSTANCE__STATE__STOPPING: return "stopping";
	case FUNCTIONS__INSTANCE__STATE__HIBERNATING: return "hibernating";
	case FUNCTIONS__INSTANCE__STATE__SLEEPING: return "sleeping";
	case FUNCTIONS__INSTANCE__STATE__FROZEN: return "frozen";
	case FUNCTIONS__INSTANCE__STATE__WAKING: return "waking";
	case FUNCTIONS__INSTANCE__STATE__COMMAND: return "command";
	default: return "unknown";
	}
}

static void add_hibernation(json_t **o, const Functions__Instance *i)
{
	if (i->has_wakes)
		jsl_json_set(o, "wakes", jsl_json_integer(i->wakes));
	if (i->has_last_wake_us)
		jsl_json_set(o, "last_wake_ms", jsl_json_integer(i->last_wake_us / 1000));
	if (i->has_asleep_ms)
		jsl_json_set(o, "asleep_ms", jsl_json_integer(i->asleep_ms));
	if (i->has_image_bytes)
		jsl_json_set(o, "image_bytes", jsl_json_integer(i->image_bytes));
}

static json_t *instance_json(uint64_t worker, const Functions__Instance *i)
{
	json_t *o = json_object();

	jsl_json_set(&o, "id", id_json(worker, i->id));
	jsl_json_set(&o, "worker", jsl_json_integer(worker));
	jsl_json_set(&o, "version", version_json(i->version));
	jsl_json_set(&o, "state", json_string(state_str(i->state)));
	jsl_json_set(&o, "outdated", json_boolean(i->outdated));
	jsl_json_set(&o, "age_ms", jsl_json_integer(i->age_ms));
	jsl_json_set(&o, "memory_mb", jsl_json_integer(i->memory_bytes >> 20));
	jsl_json_set(&o, "running", jsl_json_integer(i->running));
	jsl_json_set(&o, "calls", jsl_json_integer(i->calls));
	jsl_json_set(&o, "streams", jsl_json_integer(i->streams));
	jsl_json_set(&o, "class_archive", json_boolean(i->class_archive));
	if (i->has_heap_used_bytes) {
		jsl_json_set(&o, "heap_used_bytes", jsl_json_integer(i->heap_used_bytes));
		jsl_json_set(&o, "heap_max_bytes", jsl_json_integer(i->heap_max_bytes));
	}
	add_hibernation(&o, i);
	return o;
}

static void show_instances(void *arg)
{
	struct jsl_exchange *x = arg;
	const struct jsl_worker_query *query = jsl_worker_query_of(x);
	json_t *array = json_array();

	for (size_t i = 0; i < query->n; i++) {
		const Functions__Instances *list = query->replies[i].message;

		for (size_t k = 0; k < list->n_of; k++)
			jsl_json_append(&array, instance_json(list->worker, list->of[k]));
	}
	jsl_exchange_respond(x, 200,
			     json_pack("{s:o,s:o}", "instances", array, "unreachable",
				       jsl_json_integer(query->missing)));
}

void jsl_api_function_instances(struct jsl_exchange *x, struct jsl_reader *r)
{
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_INSTANCES,
		.reply_type = &functions__instances__descriptor,
		.done = show_instances,
	};

	if (jsl_named_function_parse(x, r, true))
		jsl_instances_ask(x, r, opts, NULL);
}

/* ---- thread dumps ---- */

const struct jsl_field jsl_fields_threads[] = {
	{"instance", .kind = JSL_FIELD_TEXT, .is_ok = jsl_instances_is_id,
	 .rule = JSL_INSTANCES_ID_RULE},
	{0},
};

static json_t *dump_json(uint64_t worker, const Functions__Dump *dump)
{
	const struct jsl_bytes text = {dump->text.data, dump->text.len};
	json_t *o = json_object();

	jsl_json_set(&o, "instance", id_json(worker, dump->instance));
	jsl_json_set(&o, "version", version_json(dump->version));
	if (dump->has_text)
		jsl_json_set(&o, "text", jsl_json_bytes(text));
	else
		jsl_json_set(&o, "error", jsl_json_text(dump->error));
	return o;
}

void jsl_instances_refuse_unknown(struct jsl_exchange *x, const char *id)
{
	char detail[JSL_HTTP_DETAIL_MAX];

	snprintf(detail, sizeof(detail),
		 "the function has no instance %.41s; jsl-client instances lists them",
		 id);
	jsl_exchange_problem(x, 404, "not_found", detail);
}

static void show_dumps(void *arg)
{
	struct jsl_exchange *x = arg;
	const struct jsl_worker_query *query = jsl_worker_query_of(x);
	const Functions__ThreadsParameters *asked = jsl_exchange_parameters(x);
	json_auto_t *array = json_array();
	uint64_t found = 0, omitted = 0;

	for (size_t i = 0; i < query->n; i++) {
		const struct jsl_worker_reply *reply = &query->replies[i];
		const Functions__Dumps *dumps = reply->message;

		for (size_t k = 0; k < dumps->n_of; k++)
			jsl_json_append(&array, dump_json(reply->worker, dumps->of[k]));
		found += dumps->n_of;
		omitted += dumps->omitted;
	}
	if (asked->instance != NULL && found == 0 && query->missing == 0) {
		jsl_instances_refuse_unknown(x, asked->instance);
		return;
	}
	jsl_exchange_respond(x, 200,
			     json_pack("{s:O,s:o,s:o}", "dumps", array, "omitted",
				       jsl_json_integer(omitted), "unreachable",
				       jsl_json_integer(query->missing)));
}

void jsl_api_function_threads(struct jsl_exchange *x, struct jsl_reader *r)
{
	Functions__ThreadsParameters asked = FUNCTIONS__THREADS_PARAMETERS__INIT;
	const struct jsl_worker_query_opts opts = {
		.kind = JSL_MESSAGE_THREADS,
		.reply_type = &functions__dumps__descriptor,
		.done = show_dumps,
		.timeout_ms = DUMPS_TIMEOUT_MS,
	};

	if (jsl_named_function_parse(x, r, true) &&
	    jsl_reader_query(r, jsl_fields_threads, &asked.base,
			     jsl_http_query(x->req)) &&
	    jsl_exchange_keep_parameters(x, r, &asked.base))
		jsl_instances_ask(x, r, opts, asked.instance);
}
