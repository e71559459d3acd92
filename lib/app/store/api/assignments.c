/* SPDX-License-Identifier: BSD-2-Clause */
/* Assignments in RPCs; see assignments.h. */

#include <inttypes.h>
#include <string.h>

#include "app/store/api/assignments.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/assignment.h"
#include "app/store/state/endpoint.h"
#include "base/utf8.h"
#include "text/timestamp.h"

/* Bytes of each text of a sample, and of the texts of all samples. */
#define TEXT_MAX  (64u << 10)
#define TEXTS_MAX (1u << 20)

/* ---- requests ---- */

static void check_solution(struct jsl_store *s, struct jsl_store_waiter *w,
			   const Store__Request *own)
{
	const char *field = jsl_plan_teachers_field(own);

	if (field != NULL && JSL_RULE(S32_FIELDS))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "%s: %s is a private task; a job for it may have only "
				  "source or sources, label and try",
				  field, own->function);
	else if (!jsl_assignment_has_solution(own) && JSL_RULE(S32_SOLUTION))
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "source: %s is a private task, and this job has no "
				  "code; send your solution as source or sources",
				  own->function);
	else if (own->sources != NULL &&
		 store__files__get_packed_size(own->sources) > JSL_ASSIGNMENT_SOURCES_MAX)
		jsl_store__refuse(
			s, w, STORE__CODE__TOO_LARGE,
			"source: a solution of the task %s has at most %u KiB; send "
			"only its source files",
			own->function, JSL_ASSIGNMENT_SOURCES_MAX >> 10);
}

bool jsl_store__check_student(struct jsl_store *s, struct jsl_store_waiter *w,
			      const Store__Request *own,
			      const struct jsl_state_version *v)
{
	const struct jsl_state_version *newest;

	if (jsl_state_may_read(w->caller, v->owner) ||
	    !jsl_assignment_is_named(&s->state, v->meta->name))
		return true;
	newest = jsl_state_function(&s->state, v->meta->name, 0);
	if (w->rpc->kind != JSL_STORE_RPC(SUBMIT) && JSL_RULE(S32_CALL))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "%s is a private task, so only its owner may call or "
				  "copy it; send your solution with POST /jobs",
				  own->function);
	else if (v != newest && JSL_RULE(S32_VERSION))
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "%s is a private task, so only its owner may use "
				  "version %" PRIu64 "; name the task without @",
				  own->function, v->meta->version);
	else if (jsl_assignment_is(&s->state, v))
		check_solution(s, w, own);
	return !w->replied;
}

bool jsl_store__check_deadline(struct jsl_store *s, struct jsl_store_waiter *w,
			       const Store__Job *job)
{
	char text[JSL_TIMESTAMP_MAX];
	uint64_t deadline_ms;

	if (!jsl_assignment_is_attempt(job) ||
	    !jsl_assignment_is_closed(&s->state, job->function, job->created))
		return true;
	deadline_ms = jsl_state_settings(&s->state, job->function)->deadline;
	jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
			  "the task %s closed at its deadline, %s, so this submission "
			  "was not accepted",
			  job->function,
			  jsl_timestamp_format_short(deadline_ms * 1000, text));
	return false;
}

/* ---- settings ---- */

/* The first setting of @r that only a task can have, or NULL. Removals do not count. */
static const char *task_setting(const Store__Request *r)
{
	if (r->statement.len > 0)
		return "statement";
	if (r->starter != NULL && r->starter->n_of > 0)
		return "starter";
	return r->deadline != 0 ? "deadline" : NULL;
}

static bool is_java_file(const char *name)
{
	const char *suffix = strrchr(name, '.');

	return suffix != NULL && suffix != name && strcmp(suffix, ".java") == 0;
}

static void check_starter(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Files *files)
{
	if (store__files__get_packed_size(files) > JSL_ASSIGNMENT_SOURCES_MAX)
		jsl_store__refuse(s, w, STORE__CODE__TOO_LARGE,
				  "starter: the files may have %u KiB together, like a "
				  "solution; remove some",
				  JSL_ASSIGNMENT_SOURCES_MAX >> 10);
	for (size_t i = 0; !w->replied && i < files->n_of; i++)
		if (!is_java_file(files->of[i]->name))
			jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
					  "starter[%zu] must be a Java source with a "
					  "unique name, such as Main.java",
					  i);
}

bool jsl_store__check_task_settings(struct jsl_store *s, struct jsl_store_waiter *w,
				    const Store__Request *r, const Store__Request *code,
				    const Store__Settings *settings)
{
	const char *field = task_setting(r);

	if (field != NULL && !jsl_assignment_is_with(code, settings))
		jsl_store__refuse(
			s, w, STORE__CODE__BAD_REQUEST,
			"%s: only a task has this setting; deploy %s with cases and "
			"private (--cases DIR --private), or with support (--support)",
			field, w->rpc->name);
	else if (r->starter != NULL)
		check_starter(s, w, r->starter);
	return !w->replied;
}

/* ---- samples ---- */

/* Cuts @text to the bytes that *@room has left. Returns true if it is complete. */
static bool fit_text(ProtobufCBinaryData *text, size_t *room)
{
	size_t max = jsl_min(TEXT_MAX, *room), len = text->len;

	if (len > max)
		text->len = jsl_utf8_cut((struct jsl_bytes){text->data, len}, max);
	*room -= text->len;
	return text->len == len;
}

/* Likewise, but arguments are shown all or not at all. */
static bool fit_args(Store__Args **args, size_t *room)
{
	size_t len = *args != NULL ? store__args__get_packed_size(*args) : 0;

	if (len > jsl_min(TEXT_MAX, *room)) {
		*args = NULL;
		return false;
	}
	*room -= len;
	return true;
}

/* Stored files belong to the teacher, so they are left out. */
static Store__Sample sample_of(const Store__Request *r, const Store__Case *c,
			       size_t *room)
{
	bool has_input = c->has_input || c->has_input_file;
	Store__Sample sample = STORE__SAMPLE__INIT;

	sample.name = c->name;
	sample.args = c->args != NULL ? c->args : r->args;
	sample.input = has_input ? c->input : r->input;
	sample.has_input = !(has_input ? c->has_input_file : r->has_input_file);
	sample.expected = c->expected;
	sample.has_expected = c->has_expected;
	sample.truncated = !sample.has_input || c->has_expected_file;
	sample.truncated |= !fit_args(&sample.args, room);
	sample.truncated |= !fit_text(&sample.input, room);
	sample.truncated |= !fit_text(&sample.expected, room);
	return sample;
}

static bool shows_samples(const struct jsl_store *s, const struct jsl_store_waiter *w,
			  const struct jsl_state_version *v)
{
	if (v == NULL || !jsl_assignment_is(&s->state, v))
		return false;
	return jsl_state_may_read(w->caller, v->owner) ||
	       (v == jsl_state_function(&s->state, v->meta->name, 0) &&
		jsl_endpoint_access(&s->state, v) != STORE__ACCESS__ACCESS_OWNER);
}

static void add_statement_and_starter(Store__RpcReply *reply,
				      const Store__Settings *settings)
{
	reply->has_statement = settings->has_statement;
	reply->statement = settings->statement;
	reply->starter = settings->starter;
}

void jsl_store__reply_with_samples(struct jsl_store *s, struct jsl_store_waiter *w,
				   const struct jsl_state_version *v,
				   Store__RpcReply reply)
{
	const Store__Cases *cases = v != NULL ? v->request->cases : NULL;
	size_t n = cases != NULL ? cases->n_of : 0, room = TEXTS_MAX;
	jsl_autofree Store__Sample *each = jsl_store__alloc(s, n, sizeof(*each));
	Store__Samples samples = STORE__SAMPLES__INIT;
	Store__Sample *list[JSL_FIELD_CASES_MAX];

	if (each == NULL)
		return;
	samples.of = list;
	samples.has_junit = samples.junit = v != NULL && v->request->junit;
	if (shows_samples(s, w, v))
		reply.samples = &samples;
	if (v != NULL &&
	    (reply.samples != NULL || jsl_state_may_read(w->caller, v->owner)))
		add_statement_and_starter(&reply,
					  jsl_state_settings(&s->state, v->meta->name));
	for (size_t i = 0; reply.samples != NULL && i < n && i < JSL_COUNT(list); i++) {
		if (!cases->of[i]->sample)
			continue;
		each[i] = sample_of(v->request, cases->of[i], &room);
		list[samples.n_of++] = &each[i];
	}
	jsl_store__reply(s, w, &reply);
}
