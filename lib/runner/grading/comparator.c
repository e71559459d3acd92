/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The comparison with the expected file; see comparator.h. Only the end of a program
 * shows whether it returns a text. That text then counts in place of stdout, and the
 * comparison begins again.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <stdlib.h>

#include "runner/grading/comparator.h"
#include "runner/job/spec.h"
#include "text/compare.h"

enum { AHEAD_MAX = 1 << 16 }; /* bytes of stdout that wait for the file */

/** One pass over the expected file. */
struct pass {
	struct jsl_comparison comparison;
	enum jsl_compare_outcome outcome;
	bool failed; /* the file cannot be read, or memory is short */
	struct jsl_runner__feed *feed;
	struct jsl_compare_text expected; /* the rest of the feed's piece */
	struct evbuffer *ahead;		  /* output that waits for the next piece */
	uint64_t printed;		  /* all bytes of stdout */
};

struct comparator {
	struct jsl_runner_job *job;
	uint64_t size; /* of the file */
	struct jsl_compare_rules rules;
	struct pass *pass; /* owned; NULL: the program has not started */
};

static bool is_open(const struct pass *c)
{
	return !c->failed && c->outcome != JSL_COMPARE_AGREES &&
	       c->outcome != JSL_COMPARE_DIFFERS;
}

/** Returns how many of @bytes were compared. */
static size_t step(struct pass *c, struct jsl_bytes bytes, bool ends)
{
	struct jsl_compare_text output = jsl_compare_text_of(bytes, ends);

	c->outcome = jsl_compare_step(&c->comparison, &output, &c->expected);
	return bytes.len - (size_t)(output.end - output.at);
}

static void compare_ahead(struct pass *c, bool ends)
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
static bool is_too_long(const struct comparator *g)
{
	const struct jsl_runner_job *job = g->job;
	const struct pass *c = g->pass;

	return c->outcome == JSL_COMPARE_DIFFERS && c->printed > job->output.max &&
	       (c->printed - job->output.max) / 2 >= g->size;
}

static void finish(const struct comparator *g)
{
	struct jsl_runner_job *job = g->job;
	const struct pass *c = g->pass;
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
static void advance(struct comparator *g)
{
	struct jsl_runner_job *job = g->job;
	struct pass *c = g->pass;

	if (!is_open(c)) {
		jsl_runner__feed_end(&c->feed);
		(void)evbuffer_drain(c->ahead, evbuffer_get_length(c->ahead));
	} else if (c->outcome == JSL_COMPARE_NEEDS_EXPECTED) {
		jsl_runner__feed_next(c->feed);
	}
	if (job->state == JSL_JOB_GRADING) {
		if (!is_open(c))
			finish(g);
		return;
	}
	jsl_runner__vm_hold(job->attempt.vm, JSL_STDOUT,
			    evbuffer_get_length(c->ahead) >= AHEAD_MAX);
	if (c->failed)
		jsl_runner__vm_stop(job->attempt.vm, JSL_STOP_FILE);
	else if (is_too_long(g))
		jsl_runner__vm_stop(job->attempt.vm, JSL_STOP_OUTPUT);
}

static void on_expected(void *arg, const struct jsl_bytes *piece)
{
	struct comparator *g = arg;
	struct pass *c = g->pass;

	if (piece != NULL) {
		c->expected = jsl_compare_text_of(*piece, piece->len == 0);
		compare_ahead(c, g->job->state == JSL_JOB_GRADING);
	} else {
		c->failed = true;
	}
	advance(g);
}

static void reset(void *grader)
{
	struct comparator *g = grader;

	if (g->pass == NULL)
		return;
	jsl_runner__feed_end(&g->pass->feed);
	if (g->pass->ahead != NULL)
		evbuffer_free(g->pass->ahead);
	free(g->pass);
	g->pass = NULL;
}

static int start(void *grader)
{
	struct comparator *g = grader;
	struct jsl_runner_job *job = g->job;
	int err = -ENOMEM;

	reset(g);
	g->pass = calloc(1, sizeof(*g->pass));
	if (g->pass != NULL)
		g->pass->ahead = evbuffer_new();
	if (g->pass != NULL && g->pass->ahead != NULL)
		err = jsl_runner__feed_new(&g->pass->feed, job->jobs->feeds,
					   job->expected_path, g->size, on_expected, g);
	if (err != 0) {
		reset(g);
		return err;
	}
	jsl_compare_begin(&g->pass->comparison, g->rules);
	g->pass->outcome = JSL_COMPARE_NEEDS_EXPECTED;
	jsl_runner__feed_next(g->pass->feed);
	return 0;
}

/** Only the bytes that the file has not reached are copied. */
static void take(struct pass *c, struct jsl_bytes bytes)
{
	size_t n = c->outcome == JSL_COMPARE_NEEDS_OUTPUT ? step(c, bytes, false) : 0;

	if (is_open(c) && n < bytes.len)
		c->failed = evbuffer_add(c->ahead, (const char *)bytes.data + n,
					 bytes.len - n) < 0;
}

static void add(void *grader, struct jsl_bytes bytes, size_t kept)
{
	struct comparator *g = grader;

	(void)kept;
	g->pass->printed += bytes.len;
	take(g->pass, bytes);
	advance(g);
}

static void grade(void *grader)
{
	struct comparator *g = grader;
	struct jsl_runner_job *job = g->job;
	const struct jsl_result *result = &job->result.value;

	if (g->pass == NULL) { /* for example after a compile error */
		jsl_runner__job_finish(job, result->status);
		return;
	}
	if (result->has_returned)
		(void)start(g);
	if (g->pass == NULL) {
		finish(g);
		return;
	}
	if (result->has_returned)
		take(g->pass, result->returned);
	if (is_open(g->pass))
		compare_ahead(g->pass, true);
	advance(g);
}

static void destroy(void *grader)
{
	reset(grader);
	free(grader);
}

static const struct jsl_runner__grader_ops comparator_ops = {
	.start = start,
	.add = add,
	.reset = reset,
	.grade = grade,
	.destroy = destroy,
};

int jsl_runner__comparator_attach(struct jsl_runner_job *job, const struct jsl_spec *spec)
{
	struct comparator *g;

	if (spec->compile_only != 0 || !jsl_runner__compares(spec))
		return 0;
	g = malloc(sizeof(*g));
	if (g == NULL)
		return -ENOMEM;
	*g = (struct comparator){
		.job = job,
		.size = spec->expected_file->size,
		.rules = {(enum jsl_compare)spec->compare, spec->tolerance,
			  spec->ignore_case != 0},
	};
	job->grader_ops = &comparator_ops;
	job->grader = g;
	job->cuts = JSL_CUTS_BOTH;
	return 0;
}
