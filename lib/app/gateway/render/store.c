/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Jobs, functions and keys as JSON; see store.h. A job and a case begin as an
 * answer of /compileandrun, so all three have the same fields for a result.
 */

#include "config.h"

#include <time.h>

#include "app/gateway/parse/fields.h"
#include "app/gateway/render/store.h"
#include "base/util.h"

void jsl_render_id(const uint8_t *id, char text[JSL_RENDER_ID_MAX])
{
	for (size_t i = 0; i < JSL_STORE_ID_LEN; i++)
		snprintf(text + 2 * i, 3, "%02x", id[i]);
}

static json_t *text_or_null(const char *text)
{
	return text != NULL && text[0] != '\0' ? jsl_json_text(text) : json_null();
}

static json_t *time_or_null(uint64_t ms)
{
	time_t seconds = (time_t)(ms / 1000);
	char text[40];
	struct tm tm;

	if (ms == 0 || gmtime_r(&seconds, &tm) == NULL)
		return json_null();
	strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &tm);
	return json_sprintf("%s.%03uZ", text, (unsigned int)(ms % 1000));
}

static json_t *run_json(const Store__Run *run, bool with_outputs)
{
	struct jsl_answer a = {
		.ran = run->start->worker != 0,
		.worker = run->start->worker,
		.epoch = run->start->epoch,
		.attempts = run->start->attempt,
		.queued_us = run->queued_ms * 1000,
	};
	struct jsl_result shown = {.exit_code = -1}, *result = NULL;
	json_t *o;

	if (run->result.len > 0) {
		if (jsl_result_decode(&result, run->result.data, run->result.len) < 0)
			return NULL;
		shown = *result;
	}
	if (!with_outputs)
		shown.returned.len = shown.output.len = shown.error_output.len = 0;
	o = json_object();
	if (o != NULL)
		jsl_json__check(&o, jsl_json_result(o, &a, &shown, false));
	jsl_json_set(&o, "status", json_string(jsl_store_status_str(run->status)));
	jsl_result_free(result);
	return o;
}

json_t *jsl_render_case(const Store__Run *run)
{
	static const char *const of_jobs[] = {"id",    "diagnostics", "cached",
					      "epoch", "attempts",    "isolation",
					      "denied"};
	json_t *o = json_pack("{s:o}", "name", text_or_null(run->name));

	jsl_json_merge(&o, run_json(run, true));
	for (size_t i = 0; i < JSL_COUNT(of_jobs); i++)
		json_object_del(o, of_jobs[i]);
	return o;
}

static json_t *job_json(const Store__JobView *view, bool with_outputs)
{
	const Store__Job *job = view->job;
	json_t *o = run_json(view->whole, with_outputs);
	char id[JSL_RENDER_ID_MAX];

	jsl_render_id(job->id.data, id);
	jsl_json_set(&o, "id", json_string(id));
	jsl_json_set(&o, "status", json_string(jsl_store_status_str(job->status)));
	jsl_json_set(&o, "label", text_or_null(job->label));
	jsl_json_set(&o, "function",
		     job->function != NULL
			     ? jsl_fields_function_json(job->function, job->version)
			     : json_null());
	jsl_json_set(&o, "key", text_or_null(view->key_name));
	jsl_json_set(&o, "priority", json_integer(job->priority));
	jsl_json_set(&o, "created", time_or_null(job->created));
	jsl_json_set(&o, "started", time_or_null(job->started));
	jsl_json_set(&o, "ended", time_or_null(job->ended));
	jsl_json_set(&o, "expires",
		     time_or_null(job->ended != 0 ? job->ended + job->keep_ms : 0));
	jsl_json_set(&o, "ahead",
		     view->has_ahead ? jsl_json_integer(view->ahead) : json_null());
	return o;
}

json_t *jsl_render_job(const Store__JobView *view)
{
	json_t *o = job_json(view, true), *cases = json_array();

	for (size_t i = 0; i < view->n_cases; i++)
		jsl_json_append(&cases, jsl_render_case(view->cases[i]));
	jsl_json_set(&o, "cases", cases);
	return o;
}

json_t *jsl_render_summary(const Store__JobView *view)
{
	json_t *o = job_json(view, false);

	json_object_del(o, "result");
	json_object_del(o, "stdout");
	json_object_del(o, "stderr");
	return o;
}

json_t *jsl_render_request(ProtobufCBinaryData packed)
{
	jsl_autorelease Store__Request *request =
		jsl_store_unpack(&store__request__descriptor, packed);

	return request != NULL ? jsl_fields_json(jsl_fields_request, &request->base)
			       : NULL;
}

json_t *jsl_render_function(const Store__FunctionView *view)
{
	json_t *o = json_object();

	jsl_json_set(&o, "name", jsl_json_text(view->version->name));
	jsl_json_set(&o, "version", jsl_json_integer(view->version->version));
	jsl_json_set(&o, "created", time_or_null(view->version->created));
	jsl_json_set(&o, "key", text_or_null(view->key_name));
	return o;
}

static json_t *usage_json(const Store__ApiKeyView *usage)
{
	json_t *o = json_object();

	jsl_json_set(&o, "running", jsl_json_integer(usage->running));
	jsl_json_set(&o, "waiting", jsl_json_integer(usage->waiting));
	jsl_json_set(&o, "this_minute", jsl_json_integer(usage->this_minute));
	jsl_json_set(&o, "jobs", jsl_json_integer(usage->jobs));
	jsl_json_set(&o, "bytes", jsl_json_integer(usage->bytes));
	return o;
}

json_t *jsl_render_key(const Store__ApiKey *key, const Store__ApiKeyView *usage)
{
	json_t *o = json_object();

	jsl_json_set(&o, "name", jsl_json_text(key->name));
	jsl_json_set(&o, "share", json_integer(key->share));
	jsl_json_set(&o, "running", json_integer(key->running));
	jsl_json_set(&o, "waiting", json_integer(key->waiting));
	jsl_json_set(&o, "per_minute", json_integer(key->per_minute));
	jsl_json_set(&o, "limits",
		     key->limits != NULL
			     ? jsl_fields_json(jsl_fields_limits, &key->limits->base)
			     : json_object());
	jsl_json_set(&o, "created", time_or_null(key->created));
	jsl_json_set(&o, "usage", usage != NULL ? usage_json(usage) : json_null());
	return o;
}
