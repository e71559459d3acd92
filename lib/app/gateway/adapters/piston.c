/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes of Piston (github.com/engineer-man/piston), for programs that were written
 * for that service. An execution is a CALL, so the quotas and limits of keys apply.
 */

#include "config.h"

#include <string.h>

#include "base/cleanup.h"
#include "app/gateway/exchange.h"
#include "app/gateway/adapters/job_body.h"
#include "app/gateway/adapters/piston_body.h"
#include "app/gateway/render/json.h"
#include "app/gateway/worker_jdks.h"

/* ---- runtimes ---- */

static json_t *list_jdks(struct jsl_gateway *g)
{
	size_t n;
	jsl_autofree struct jsl_node_info *infos = jsl_gateway__infos(g, &n);

	return jsl_worker_jdks_json(infos, n);
}

/* The name or the version of the JDK @i, or "". */
static const char *jdk_field(const json_t *jdks, size_t i, const char *field)
{
	const char *text =
		json_string_value(json_object_get(json_array_get(jdks, i), field));

	return text != NULL ? text : "";
}

/* The first JDK whose @field is @value, or the number of JDKs. */
static size_t find_jdk(const json_t *jdks, const char *field, const char *value)
{
	size_t i = 0;

	while (i < json_array_size(jdks) && strcmp(jdk_field(jdks, i, field), value) != 0)
		i++;
	return i;
}

/* The JDK with that version, or else with its first number, or else the default. */
static size_t choose_jdk(const json_t *jdks, const char *version)
{
	size_t exact = find_jdk(jdks, "version", version);
	unsigned long feature = strtoul(version, NULL, 10);

	if (exact < json_array_size(jdks))
		return exact;
	for (size_t i = 0; i < json_array_size(jdks); i++)
		if (strtoul(jdk_field(jdks, i, "version"), NULL, 10) == feature)
			return i;
	return 0;
}

void jsl_api_runtimes(struct jsl_exchange *x, struct jsl_reader *r)
{
	json_auto_t *jdks = list_jdks(x->gateway);
	json_t *array;

	if (json_array_size(jdks) == 0) {
		jsl_reader_refuse(r, 503, "there is no worker yet");
		return;
	}
	array = json_array();
	for (size_t i = 0; i < json_array_size(jdks); i++) {
		const char *version = jdk_field(jdks, i, "version");

		if (find_jdk(jdks, "version", version) == i)
			jsl_json_append(&array,
					json_pack("{s:s,s:s,s:[]}", "language", "java",
						  "version", version, "aliases"));
	}
	jsl_exchange_reply(x, 200, array);
}

/* ---- results ---- */

/* Piston's status for a run that was killed, or NULL. */
static const char *killed_as(enum jsl_status status)
{
	switch (status) {
	case JSL_STATUS_COMPILE_LIMIT:
	case JSL_STATUS_TIME_LIMIT: return "TO";
	case JSL_STATUS_OUTPUT_LIMIT: return "OL";
	case JSL_STATUS_MEMORY_LIMIT:
	case JSL_STATUS_PROCESS_LIMIT:
	case JSL_STATUS_DISK_LIMIT:
	case JSL_STATUS_QUARANTINED:
	case JSL_STATUS_SIGNAL: return "SG";
	default: return NULL;
	}
}

static json_t *ending(const struct jsl_result *r)
{
	const char *killed = killed_as(r->status);
	const char *name =
		r->status == JSL_STATUS_SIGNAL ? sigabbrev_np(r->signal) : NULL;

	if (r->status == JSL_STATUS_OK)
		return json_pack("{s:i,s:n,s:n,s:n}", "code", 0, "signal", "message",
				 "status");
	if (killed != NULL)
		return json_pack("{s:n,s:s+,s:o,s:s}", "code", "signal", "SIG",
				 name != NULL ? name : "KILL", "message",
				 jsl_json_text(r->message), "status", killed);
	return json_pack("{s:i,s:n,s:o,s:s}", "code", r->exit_code > 0 ? r->exit_code : 1,
			 "signal", "message", jsl_json_text(r->message), "status", "RE");
}

/* Takes both strings. */
static json_t *joined(json_t *a, json_t *b)
{
	json_t *both = json_pack("s%+%", json_string_value(a), json_string_length(a),
				 json_string_value(b), json_string_length(b));

	json_decref(a);
	json_decref(b);
	return both;
}

/* The text that `java Main.java` would add to stderr: diagnostics, or a stack trace. */
static const char *complaint(const struct jsl_result *r)
{
	if (r->status == JSL_STATUS_OK)
		return "";
	if (r->detail[0] != '\0')
		return r->detail;
	return r->status == JSL_STATUS_COMPILE_ERROR ? r->message : "";
}

static json_t *run_json(const struct jsl_result *r)
{
	json_t *out = joined(jsl_json_bytes(r->output), jsl_json_bytes(r->returned));
	json_t *err =
		joined(jsl_json_bytes(r->error_output), jsl_json_text(complaint(r)));
	json_t *o = json_pack("{s:O,s:O}", "stdout", out, "stderr", err);

	jsl_json_set(&o, "output", joined(out, err));
	jsl_json_merge(&o, ending(r));
	jsl_json_set(&o, "cpu_time", jsl_json_integer(r->cpu_us / 1000));
	jsl_json_set(&o, "wall_time", jsl_json_integer(r->run_us / 1000));
	jsl_json_set(&o, "memory", jsl_json_integer(r->memory_bytes));
	return o;
}

static void show(struct jsl_exchange *x, const struct jsl_result *result)
{
	json_auto_t *jdks = list_jdks(x->gateway);
	const char *version = jdk_field(jdks, find_jdk(jdks, "name", x->jdk), "version");

	jsl_exchange_reply(x, 200,
			   json_pack("{s:s,s:s,s:o}", "language", "java", "version",
				     version, "run", run_json(result)));
}

static void on_executed(struct jsl_exchange *x, const Store__RpcReply *answer)
{
	const Store__JobView *view = answer->jobs[0];
	ProtobufCBinaryData encoded = view->whole->result;
	struct jsl_result *result = NULL;

	if (jsl_result_decode(&result, encoded.data, encoded.len) < 0)
		jsl_exchange_unavailable(x, jsl_store_status_str(view->job->status));
	else if (jsl_answer_code(result->status) >= 500)
		jsl_exchange_unavailable(x, result->message);
	else
		show(x, result);
	jsl_result_free(result);
}

void jsl_api_execute(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Limits bounds = jsl_gateway__bounds(x->gateway, x->req);
	json_auto_t *jdks = list_jdks(x->gateway);
	Store__Request request = STORE__REQUEST__INIT;
	struct jsl_request head;
	struct jsl_bytes body;
	const char *version;

	if (!jsl_exchange_body(x, r, &head, &body) ||
	    !jsl_job_body_text(r, &head, &body) ||
	    !jsl_piston_body_read(r, body, &bounds, &request, &version))
		return;
	snprintf(x->jdk, sizeof(x->jdk), "%s",
		 jdk_field(jdks, choose_jdk(jdks, version), "name"));
	if (x->jdk[0] != '\0')
		request.jdk = x->jdk;
	jsl_exchange_call(x, r, &request, on_executed);
}
