/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The comparison with the expected file; see verdict.h. Only the end of a program shows
 * whether it returns a text. That text then counts in place of stdout, and the comparison
 * begins again.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <stdlib.h>

#include "runner/runner_int.h"

enum { AHEAD_MAX = 1 << 16 }; /* bytes of stdout that wait for the file */

struct jsl_runner__comparing {
	struct jsl_comparison comparison;
	enum jsl_compare_outcome outcome;
	bool failed; /* the file cannot be read, or memory is short */
	struct jsl_runner__feed *feed;
	struct jsl_compare_text expected; /* the rest of the feed's piece */
	struct evbuffer *ahead;		  /* output that waits for the next piece */
	uint64_t printed;		  /* all bytes of stdout */
};

static bool is_open(const struct jsl_runner__comparing *c)
{
	return !c->failed && c->outcome != JSL_COMPARE_AGREES &&
	       c->outcome != JSL_COMPARE_DIFFERS;
}

/** Returns how many of @bytes were compared. */
static size_t step(struct jsl_runner__comparing *c, struct jsl_bytes bytes, bool ends)
{
	struct jsl_compare_text output = jsl_compare_text_of(bytes, ends);

	c->outcome = jsl_compare_step(&c->comparison, &output, &c->expected);
	return bytes.len - (size_t)(output.end - output.at);
}

static void compare_ahead(struct jsl_runner__comparing *c, bool ends)
{
	struct jsl_bytes bytes = {evbuffer_pullup(c->ahead, -1),
				  evbuffer_get_length(c->ahead)};

	if (bytes.data == NULL && bytes.len > 0)
		c->failed = true;
	else
		(void)evbuffer_drain(c->ahead, step(c, bytes, ends));
}

/*
 * A wrong output may be as long as a right one, and somewhat longer. So its program can
 * end, and the result names the difference. An endless output still meets a limit.
 */
static bool is_too_long(const struct jsl_runner_job *job)
{
	const struct jsl_runner__comparing *c = job->verdict.run;

	return c->outcome == JSL_COMPARE_DIFFERS && c->printed > job->output.max &&
	       (c->printed - job->output.max) / 2 >= job->verdict.size;
}

static void finish(struct jsl_runner_job *job)
{
	const struct jsl_runner__comparing *c = job->verdict.run;
	struct jsl_result *result = &job->result.value;

	if (c == NULL || c->failed) {
		jsl_runner__job_fail(job, JSL_STATUS_INTERNAL, JSL_RUNNER__BAD_FILE);
		return;
	}
	result->compared = 1;
	if (c->outcome == JSL_COMPARE_DIFFERS)
		jsl_runner__result_differs(&job->result,
					   jsl_compare_difference(&c->comparison));
	jsl_runner__job_finish(job, result->status);
}

/** Act on the last step. */
static void go_on(struct jsl_runner_job *job)
{
	struct jsl_runner__comparing *c = job->verdict.run;

	if (!is_open(c)) {
		jsl_runner__feed_end(&c->feed);
		(void)evbuffer_drain(c->ahead, evbuffer_get_length(c->ahead));
	} else if (c->outcome == JSL_COMPARE_NEEDS_EXPECTED) {
		jsl_runner__feed_next(c->feed);
	}
	if (job->state == JSL_JOB_COMPARING) {
		if (!is_open(c))
			finish(job);
		return;
	}
	jsl_runner__vm_hold_stdout(job->vm, evbuffer_get_length(c->ahead) >= AHEAD_MAX);
	if (c->failed)
		jsl_runner__vm_stop(job->vm, JSL_STOP_FILE);
	else if (is_too_long(job))
		jsl_runner__vm_stop(job->vm, JSL_STOP_OUTPUT);
}

static void on_expected(void *arg, const struct jsl_bytes *piece)
{
	struct jsl_runner_job *job = arg;
	struct jsl_runner__comparing *c = job->verdict.run;

	if (piece != NULL) {
		c->expected = jsl_compare_text_of(*piece, piece->len == 0);
		compare_ahead(c, job->state == JSL_JOB_COMPARING);
	} else {
		c->failed = true;
	}
	go_on(job);
}

void jsl_runner__verdict_drop(struct jsl_runner__verdict *v)
{
	if (v->run == NULL)
		return;
	jsl_runner__feed_end(&v->run->feed);
	if (v->run->ahead != NULL)
		evbuffer_free(v->run->ahead);
	free(v->run);
	v->run = NULL;
}

int jsl_runner__verdict_begin(struct jsl_runner_job *job)
{
	struct jsl_runner__verdict *v = &job->verdict;
	int err = -ENOMEM;

	jsl_runner__verdict_drop(v);
	if (job->expected_path == NULL)
		return 0;
	v->run = calloc(1, sizeof(*v->run));
	if (v->run != NULL)
		v->run->ahead = evbuffer_new();
	if (v->run != NULL && v->run->ahead != NULL)
		err = jsl_runner__feed_new(&v->run->feed, job->r, job->expected_path,
					   v->size, on_expected, job);
	if (err != 0) {
		jsl_runner__verdict_drop(v);
		return err;
	}
	jsl_compare_begin(&v->run->comparison, v->rules);
	v->run->outcome = JSL_COMPARE_NEEDS_EXPECTED;
	jsl_runner__feed_next(v->run->feed);
	return 0;
}

/** Only the bytes that the file has not reached are copied. */
static void take(struct jsl_runner__comparing *c, struct jsl_bytes bytes)
{
	size_t n = c->outcome == JSL_COMPARE_NEEDS_OUTPUT ? step(c, bytes, false) : 0;

	if (is_open(c) && n < bytes.len)
		c->failed = evbuffer_add(c->ahead, (const char *)bytes.data + n,
					 bytes.len - n) < 0;
}

void jsl_runner__verdict_add(struct jsl_runner_job *job, struct jsl_bytes bytes)
{
	if (job->verdict.run == NULL)
		return;
	job->verdict.run->printed += bytes.len;
	take(job->verdict.run, bytes);
	go_on(job);
}

void jsl_runner__verdict_settle(struct jsl_runner_job *job)
{
	const struct jsl_result *result = &job->result.value;
	struct jsl_runner__verdict *v = &job->verdict;

	job->state = JSL_JOB_COMPARING;
	if (result->has_returned)
		(void)jsl_runner__verdict_begin(job);
	if (v->run == NULL) {
		finish(job);
		return;
	}
	if (result->has_returned)
		take(v->run, result->returned);
	if (is_open(v->run))
		compare_ahead(v->run, true);
	go_on(job);
}
