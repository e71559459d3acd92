/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Live output; see live.h. A program whose box was lost runs a second time. Its output is
 * shown again from the point at which it has repeated all that was seen.
 */

#include "config.h"

#include <event2/buffer.h>
#include <stdlib.h>
#include <string.h>

#include "runner/job/job.h"

void jsl_runner__live_deinit(struct jsl_runner__live *live)
{
	free(live->out.data);
	free(live->err.data);
}

static struct jsl_bytes bytes_of(const struct jsl_runner__seen *seen)
{
	return (struct jsl_bytes){seen->data, seen->len};
}

static bool begins_with(struct jsl_bytes all, const struct jsl_runner__seen *seen)
{
	return seen->len == 0 || (all.data != NULL && all.len >= seen->len &&
				  memcmp(all.data, seen->data, seen->len) == 0);
}

/** Copy the new bytes of @buf. Without memory they come later, or with the result. */
static void catch_up(struct jsl_runner__seen *seen, struct evbuffer *buf, uint32_t tries)
{
	size_t len = evbuffer_get_length(buf);
	struct evbuffer_ptr from;

	if (len <= seen->len)
		return;
	if (seen->tries != tries &&
	    !begins_with((struct jsl_bytes){evbuffer_pullup(buf, (ev_ssize_t)seen->len),
					    seen->len},
			 seen))
		return;
	seen->tries = tries;
	if (len > seen->size) {
		char *larger = realloc(seen->data, len + len / 2);

		if (larger == NULL)
			return;
		seen->data = larger;
		seen->size = len + len / 2;
	}
	if (evbuffer_ptr_set(buf, &from, seen->len, EVBUFFER_PTR_SET) == 0 &&
	    evbuffer_copyout_from(buf, &from, seen->data + seen->len, len - seen->len) >
		    0)
		seen->len = len;
}

const struct jsl_runner_output *jsl_runner__live_output(struct jsl_runner_job *job,
							jsl_runner_output_fn changed)
{
	struct jsl_runner__live *live = &job->live;
	const struct jsl_result *result = &job->result.value;
	bool done = job->state >= JSL_JOB_STORING;

	if (job->state == JSL_JOB_RUNNING) {
		catch_up(&live->out, job->attempt.printed[JSL_STDOUT], job->tries);
		catch_up(&live->err, job->attempt.printed[JSL_STDERR], job->tries);
	}
	live->changed = changed;
	live->view = (struct jsl_runner_output){
		.compiled = job->compiled,
		.output = done ? result->output : bytes_of(&live->out),
		.error_output = done ? result->error_output : bytes_of(&live->err),
		.turns = job->output.turns,
		.n_turns = job->output.n_turns,
	};
	return &live->view;
}

void jsl_runner__live_note(struct jsl_runner_job *job)
{
	if (job->live.changed == NULL)
		return;
	job->live.news = true;
	jsl_runner__kick(job->host);
}

void jsl_runner__live_settle(struct jsl_runner_job *job)
{
	const struct jsl_runner__live *live = &job->live;
	struct jsl_result *result = &job->result.value;

	if (begins_with(result->output, &live->out) &&
	    begins_with(result->error_output, &live->err))
		return;
	if (result->status != JSL_STATUS_INTERNAL &&
	    result->status != JSL_STATUS_NO_SANDBOX)
		*result = (struct jsl_result){
			.status = JSL_STATUS_INTERNAL,
			.message = "The sandbox died, and a second run printed something "
				   "else",
			.detail = "",
			.exit_code = -1,
			/* The result frees these by their counts. */
			.diagnostics = result->diagnostics,
			.n_diagnostics = result->n_diagnostics,
			.denied = result->denied,
			.n_denied = result->n_denied,
		};
	result->output = bytes_of(&live->out);
	result->error_output = bytes_of(&live->err);
}
