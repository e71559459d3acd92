/* SPDX-License-Identifier: BSD-2-Clause */
/* Assignments in RPCs; see assignments.h. */

#include <inttypes.h>

#include "app/store/api/assignments.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/assignment.h"
#include "app/store/state/endpoint.h"
#include "base/utf8.h"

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
				  "source or sources, and label",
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
	if (shows_samples(s, w, v))
		reply.samples = &samples;
	for (size_t i = 0; reply.samples != NULL && i < n && i < JSL_COUNT(list); i++) {
		if (!cases->of[i]->sample)
			continue;
		each[i] = sample_of(v->request, cases->of[i], &room);
		list[samples.n_of++] = &each[i];
	}
	jsl_store__reply(s, w, &reply);
}
