/* SPDX-License-Identifier: BSD-2-Clause */
/* Results that wait for their collected files; see outputs.h. */

#include <string.h>

#include "app/store/leader/capacity.h"
#include "app/store/leader/outputs.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/collected.h"
#include "spec/output_file.h"

#define CONFIRM_MS 60000 /* for voters that have to fetch a file first */
#define FIELDS_LEN 64	 /* bytes of an encoded output beside its texts */

static struct jsl_store_outputs *outputs_of(const struct jsl_list *it)
{
	return it != NULL ? jsl_container_of(it, struct jsl_store_outputs, list) : NULL;
}

struct jsl_store_outputs *jsl_store__outputs_new(struct jsl_store *s,
						 struct jsl_store_run *run,
						 const Store__Job *job,
						 struct jsl_result *result)
{
	struct jsl_store_outputs *o = jsl_store__alloc(s, 1, sizeof(*o));

	if (o == NULL) {
		jsl_result_free(result);
		return NULL;
	}
	o->run = run;
	o->job = job;
	o->result = result;
	o->due_at = jsl_store__now(s) + CONFIRM_MS;
	for (size_t i = 0; i < result->n_outputs; i++) {
		o->files[i] = result->outputs[i];
		o->questions[i].is_output = true;
		o->questions[i].size = o->files[i].size;
		memcpy(o->questions[i].sha256, o->files[i].sha256, JSL_FILES_HASH_LEN);
	}
	result->outputs = o->files;
	jsl_list_push_back(&s->session.files.outputs, &o->list);
	s->session.files.has_news = true;
	return o;
}

void jsl_store__outputs_free(struct jsl_store_outputs *o)
{
	if (o == NULL)
		return;
	for (size_t i = 0; i < o->result->n_outputs; i++)
		jsl_registrar_close(&o->questions[i]);
	jsl_list_remove(&o->list);
	jsl_result_free(o->result);
	free(o);
}

static enum jsl_files_outcome poll_file(struct jsl_store *s, struct jsl_store_outputs *o,
					size_t i)
{
	if (!JSL_RULE(S34_CONFIRMED))
		return JSL_FILES_CONFIRMED;
	return jsl_registrar_poll(&s->session.files.registrar, s->time.now_us,
				  &o->questions[i]);
}

static bool is_answered(struct jsl_store *s, struct jsl_store_outputs *o)
{
	bool answered = true;

	for (size_t i = 0; i < o->result->n_outputs; i++)
		if (jsl_output_is_stored(&o->files[i]))
			answered &= poll_file(s, o, i) != JSL_FILES_OPEN;
	return answered;
}

/* The owner of the job pays, also for the files that go to its teacher. */
static bool is_within_bounds(struct jsl_store *s, const struct jsl_store_outputs *o,
			     uint64_t size, struct jsl_files_refusal *ret_why)
{
	const struct jsl_state_owner *owner =
		jsl_order_get(&s->state.owners, o->job->owner);
	struct jsl_files_usage own = jsl_files_sum(owner->pending.files, o->added);
	struct jsl_files_usage all = jsl_files_sum(s->outbox.files, o->added);

	all = jsl_files_sum(all, jsl_store__all_files(s));
	if (o->job->has_teacher && JSL_RULE(S34_STUDENT))
		return jsl_files_admit_handed_in(&s->opts.files, size,
						 jsl_files_sum(own, owner->handed_in),
						 all, ret_why) == JSL_FILES_ADMITTED;
	return jsl_files_admit(&s->opts.files, o->job->owner, size,
			       jsl_files_sum(own, jsl_store__own_files(s, owner)), all,
			       ret_why) == JSL_FILES_ADMITTED;
}

/* Counts the confirmed file @i in o->added. Returns NULL, or why it has no room. */
static const char *admit(struct jsl_store *s, struct jsl_store_outputs *o, size_t i)
{
	const struct jsl_output_file *f = &o->files[i];
	uint64_t cost = (o->added.files + 1) * JSL_STATE_LISTING_COST;

	/* A student pays for each file, so no refusal tells what the teacher has. */
	if (!o->job->has_teacher &&
	    jsl_store__listing(s, o->job->owner, f->sha256) != NULL)
		return NULL;
	if (!is_within_bounds(s, o, f->size, &o->refusals[i]))
		return o->refusals[i].text;
	if (jsl_store__evict_for_result(s, cost) < cost)
		return "unfinished jobs fill the store (journal-mb)";
	jsl_files_count(&o->added, f->size, 1);
	return NULL;
}

static const char *error_of(struct jsl_store *s, struct jsl_store_outputs *o, size_t i)
{
	switch (poll_file(s, o, i)) {
	case JSL_FILES_CONFIRMED: return admit(s, o, i);
	case JSL_FILES_NO_ROOM: return JSL_FILES_NO_ROOM_TEXT;
	default: return "no majority of the voters has confirmed the file";
	}
}

static struct jsl_store_outputs *decide(struct jsl_store *s, struct jsl_store_outputs *o)
{
	for (size_t i = 0; i < o->result->n_outputs; i++)
		if (jsl_output_is_stored(&o->files[i]))
			o->files[i].error = error_of(s, o, i);
	return o;
}

struct jsl_store_outputs *jsl_store__outputs_next(struct jsl_store *s)
{
	struct jsl_store_files *f = &s->session.files;

	if (jsl_store__outputs_due(s) <= jsl_store__now(s))
		return decide(s, outputs_of(jsl_list_first(&f->outputs)));
	if (!f->has_news)
		return NULL;
	jsl_list_foreach (it, &f->outputs)
		if (is_answered(s, outputs_of(it)))
			return decide(s, outputs_of(it));
	f->has_news = false;
	return NULL;
}

uint64_t jsl_store__outputs_due(const struct jsl_store *s)
{
	const struct jsl_store_outputs *o =
		outputs_of(jsl_list_first(&s->session.files.outputs));

	return o != NULL && JSL_RULE(S34_TIMEOUT) ? o->due_at : UINT64_MAX;
}

size_t jsl_store__outputs_len(const struct jsl_result *r)
{
	size_t len = 0;

	for (size_t i = 0; i < r->n_outputs; i++) {
		const struct jsl_output_file *f = &r->outputs[i];

		len += FIELDS_LEN + strlen(f->name) +
		       (f->error != NULL ? strlen(f->error) : 0);
	}
	return len;
}
