/* SPDX-License-Identifier: BSD-2-Clause */
/* The collected files of jobs, in the state; see collected.h. */

#include <errno.h>

#include <jsl/err.h>

#include "app/store/objects/collected.h"
#include "app/store/objects/holds.h"
#include "base/rule.h"
#include "spec/output_file.h"

static void count(struct jsl_state_job *stored, struct jsl_state_file *f, int sign)
{
	f->n_collected += (size_t)sign;
	if (stored->job->has_teacher)
		jsl_files_count(&stored->owner->handed_in, f->size, sign);
}

/* The file needs no hour, because its job holds it at once. */
static int list(struct jsl_state *st, const Store__Job *job,
		const struct jsl_output_file *f)
{
	struct jsl_state_listing *l;
	Store__Listing m = STORE__LISTING__INIT;
	int r;

	m.owner = jsl_collected_owner(job);
	m.sha256 = jsl_files_message(f->sha256, f->size).sha256;
	m.size = f->size;
	m.keep_until_at = job->has_teacher ? JSL_STATE_NOT_ITS_OWN : st->now_at;
	r = jsl_state_add_listing(st, &m, &l);
	if (r == 0 && st->listings.on_collected != NULL)
		st->listings.on_collected(st->listings.arg, jsl_collected_account(job),
					  l->file);
	return r;
}

static int hold(struct jsl_state *st, struct jsl_state_job *stored,
		const struct jsl_output_file *f)
{
	struct jsl_state_listing *l =
		jsl_state_listing(st, jsl_collected_owner(stored->job), f->sha256);

	if (l == NULL)
		return JSL_E_CORRUPT;
	if (!JSL_RULE(S34_HELD))
		return 0;
	stored->outputs.lent = stored->job->has_teacher && JSL_RULE(S34_LENT);
	if (jsl_holds_add(&stored->outputs, st, l) < 0)
		return -ENOMEM;
	count(stored, l->file, 1);
	return 0;
}

static int take(struct jsl_state *st, struct jsl_state_job *stored, size_t index,
		bool lists)
{
	const struct jsl_blob *blob = stored->results[index];
	struct jsl_result *result = NULL;
	int r;

	if (!stored->job->collects)
		return 0;
	r = jsl_result_decode(&result, jsl_blob_data(blob), jsl_blob_len(blob));
	if (r < 0)
		return r == -ENOMEM ? r : JSL_E_CORRUPT;
	for (size_t i = 0; r == 0 && i < result->n_outputs; i++) {
		const struct jsl_output_file *f = &result->outputs[i];

		if (!jsl_output_is_stored(f))
			continue;
		if (lists)
			r = list(st, stored->job, f);
		if (r == 0)
			r = hold(st, stored, f);
	}
	jsl_result_free(result);
	return r;
}

int jsl_collected_add(struct jsl_state *st, struct jsl_state_job *stored, size_t index)
{
	return take(st, stored, index, true);
}

int jsl_collected_load(struct jsl_state *st, struct jsl_state_job *stored, size_t index)
{
	return JSL_RULE(S34_SNAPSHOT) ? take(st, stored, index, false) : 0;
}

void jsl_collected_release(struct jsl_state *st, struct jsl_state_job *stored)
{
	for (size_t i = 0; i < stored->outputs.n; i++)
		count(stored, stored->outputs.of[i]->file, -1);
	jsl_holds_release(&stored->outputs, st);
}
