/* SPDX-License-Identifier: BSD-2-Clause */
/* Further runs of a stored job that has failed; see retries.h. */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/store/model/retries.h"
#include "base/rule.h"
#include "base/utf8.h"
#include "base/util.h"

/* The pauses are 2, 8, 32, 128 and 512 s. Together they outlast a server's restart. */
#define FIRST_PAUSE_MS 2000
#define PAUSE_FACTOR   4

#define FAILURE_COST 256 /* without its message */

/* The JVM begins the trace of an uncaught exception with these words. */
#define TRACE_START "Exception in thread \""

/* A server turns an exception into an answer with 5xx, so such an answer is a failure. A
 * quarantined program would take down further workers. */
static bool may_succeed_later(uint32_t status, const struct jsl_result *r)
{
	switch (status) {
	case JSL_STATUS_OK: return r->http_status >= 500 && JSL_RULE(S31_ANSWER);
	case JSL_STATUS_COMPILE_ERROR:
	case JSL_STATUS_QUARANTINED:
	case JSL_STATUS_EXPIRED:
	case JSL_STATUS_CANCELLED: return !JSL_RULE(S31_FINAL);
	default: return true;
	}
}

bool jsl_retries_wanted(const Store__Job *job, uint32_t status,
			const struct jsl_result *r)
{
	return job->n_failures < job->retries && may_succeed_later(status, r);
}

uint32_t jsl_retries_pause_ms(const Store__Job *job)
{
	uint32_t ms = FIRST_PAUSE_MS;

	for (size_t i = 0; i < job->n_failures && JSL_RULE(S31_GROWS); i++)
		ms *= PAUSE_FACTOR;
	return ms;
}

/* ---- failures ---- */

/* The likely cause in @errors: the first trace, or else the last @max bytes. */
static struct jsl_bytes cause_in(struct jsl_bytes errors, size_t max)
{
	const char *all = errors.data, *trace;
	size_t start;

	if (errors.len == 0)
		return errors;
	trace = memmem(all, errors.len, TRACE_START, strlen(TRACE_START));
	if (trace != NULL)
		start = (size_t)(trace - all);
	else
		start = errors.len > max ? errors.len - max : 0;
	while (start < errors.len && (all[start] & 0xc0) == 0x80)
		start++;
	return (struct jsl_bytes){all + start, errors.len - start};
}

/* The bytes that a further line of @draft may have. */
static size_t room_in(const struct jsl_failure *draft)
{
	size_t len = strlen(draft->message);

	return JSL_RETRIES_MESSAGE_MAX -
	       jsl_min(len + (len > 0), JSL_RETRIES_MESSAGE_MAX);
}

/* Adds as much of @text as fits, on a line of its own. */
static void add_lines(struct jsl_failure *draft, struct jsl_bytes text)
{
	size_t len = strlen(draft->message), n = jsl_utf8_cut(text, room_in(draft));

	while (n > 0 && ((const char *)text.data)[n - 1] == '\n')
		n--;
	if (n > 0)
		snprintf(draft->message + len, sizeof(draft->message) - len, "%s%.*s",
			 len > 0 ? "\n" : "", (int)n, (const char *)text.data);
}

static struct jsl_bytes bytes_of(const char *text)
{
	return (struct jsl_bytes){text, text != NULL ? strlen(text) : 0};
}

Store__Failure *jsl_failure_init(struct jsl_failure *draft, uint32_t status,
				 const struct jsl_result *r)
{
	struct jsl_bytes detail = bytes_of(r->detail);

	*draft = (struct jsl_failure){.failure = STORE__FAILURE__INIT};
	add_lines(draft, bytes_of(r->message));
	if (status == JSL_STATUS_OK) /* no worker masks the answer itself (S28) */
		add_lines(draft, bytes_of("The handler has answered with an error"));
	else if (detail.len > 0)
		add_lines(draft, detail);
	else
		add_lines(draft, cause_in(r->error_output, room_in(draft)));
	draft->failure.status = status;
	draft->failure.http_status = r->http_status;
	draft->failure.message = draft->message;
	return &draft->failure;
}

/* An unfinished job reserves the room for all its failures, so a RETRY needs none. The
 * state has each message twice: unpacked and packed. */
uint64_t jsl_retries_cost(const Store__Job *job)
{
	uint64_t cost = 0;

	if (job->end_seq == 0 && JSL_RULE(S31_ROOM))
		return (uint64_t)job->retries *
		       (FAILURE_COST + 2 * JSL_RETRIES_MESSAGE_MAX);
	for (size_t i = 0; i < job->n_failures; i++)
		cost += FAILURE_COST + 2 * strlen(job->failures[i]->message);
	return cost;
}

bool jsl_retries_are_sound(const Store__Job *job)
{
	for (size_t i = 0; i < job->n_failures; i++)
		if (strlen(job->failures[i]->message) > JSL_RETRIES_MESSAGE_MAX)
			return false;
	return job->n_failures <= job->retries && job->retries <= JSL_FIELD_RETRIES_MAX &&
	       (job->retries == 0 || (!job->with_cases && job->n_runs == 1));
}
