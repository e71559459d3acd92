/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_LIVE_H
#define JSL_RUNNER_JOB_LIVE_H

/*
 * The output of a job while it runs: jsl_runner_output(). The job keeps a copy of all
 * bytes that the application has seen, and its result always begins with them. A job that
 * nobody watches has no copy.
 */

#include <jsl/runner.h>

/** The part of one stream that the application has seen. */
struct jsl_runner__seen {
	char *data;
	size_t len, size;
	uint32_t tries; /* the output of this try of the job begins with data */
};

struct jsl_runner__live {
	struct jsl_runner__seen out, err;
	struct jsl_runner_output view;
	jsl_runner_output_fn changed; /* NULL: nobody waits for a change */
	bool news;		      /* changed is due */
};

void jsl_runner__live_deinit(struct jsl_runner__live *live);

/** Implements jsl_runner_output(). */
const struct jsl_runner_output *jsl_runner__live_output(struct jsl_runner_job *job,
							jsl_runner_output_fn changed);

/** The job was compiled, or its program has printed. */
void jsl_runner__live_note(struct jsl_runner_job *job);

/** The job has its result. Replace it if it contradicts the output that was seen. */
void jsl_runner__live_settle(struct jsl_runner_job *job);

#endif
