/* SPDX-License-Identifier: BSD-2-Clause */
/* The outcome of a run in the form of Piston. */

#include "config.h"

#include <string.h>

#include "app/gateway/cluster/worker_jdks.h"
#include "app/gateway/core/gateway_int.h"
#include "app/gateway/piston/render.h"
#include "app/gateway/render/json.h"
#include "spec/turns.h"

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

/*
 * The text that `java Main.java` would add to stderr: diagnostics, or the trace of an
 * exception that the JVM has not printed itself. Words about limits stay out of it.
 */
static const char *complaint(const struct jsl_result *r)
{
	if (r->status == JSL_STATUS_COMPILE_ERROR)
		return r->detail[0] != '\0' ? r->detail : r->message;
	if (r->status == JSL_STATUS_EXCEPTION && r->entry != JSL_ENTRY_MAIN)
		return r->detail;
	return "";
}

/* Both outputs in the order of their arrival, and then the texts that come at the end. */
static json_t *output(const struct jsl_result *r)
{
	jsl_autounref struct jsl_blob *both = jsl_turns_join(r);

	if (both == NULL)
		return NULL;
	return joined(jsl_json_bytes((struct jsl_bytes){jsl_blob_data(both),
							jsl_blob_len(both)}),
		      joined(jsl_json_bytes(r->returned), jsl_json_text(complaint(r))));
}

static json_t *run_json(const struct jsl_result *r)
{
	json_t *out = joined(jsl_json_bytes(r->output), jsl_json_bytes(r->returned));
	json_t *err =
		joined(jsl_json_bytes(r->error_output), jsl_json_text(complaint(r)));
	json_t *o = json_pack("{s:o,s:o,s:o}", "stdout", out, "stderr", err, "output",
			      output(r));

	jsl_json_merge(&o, ending(r));
	jsl_json_set(&o, "cpu_time", jsl_json_integer(r->cpu_us / 1000));
	jsl_json_set(&o, "wall_time", jsl_json_integer(r->run_us / 1000));
	jsl_json_set(&o, "memory", jsl_json_integer(r->memory_bytes));
	return o;
}

static json_t *execution(struct jsl_gateway *g, const struct jsl_result *r,
			 const char *jdk)
{
	json_auto_t *jdks = jsl_worker_jdks_list(&g->cluster);
	size_t i = jsl_worker_jdks_find(jdks, "name", jdk);

	return json_pack("{s:s,s:s,s:o}", "language", "java", "version",
			 jsl_worker_jdks_field(jdks, i, "version"), "run", run_json(r));
}

struct jsl_response *jsl_render_piston(struct jsl_gateway *g, const struct jsl_outcome *o,
				       const char *jdk)
{
	bool failed = jsl_outcome_code(o->status) >= 500;
	json_t *body =
		failed ? json_pack("{s:o}", "message", jsl_json_text(o->result.message))
		       : execution(g, &o->result, jdk);
	struct jsl_response *resp = jsl_response_new(o, failed ? 503 : 200, JSL_HTTP_JSON,
						     jsl_json_body(body));

	if (failed)
		jsl_response_set(resp, "Retry-After", "1");
	return resp;
}
