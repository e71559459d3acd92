/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_UPLOAD_H
#define JSL_RUNNER_FILES_UPLOAD_H

/*
 * The last step of a job that collects files: it passes them to put_file of the
 * application, and lists them in its result. The job keeps its slot meanwhile, because
 * its files keep the /tmp of its sandbox in memory.
 */

#include <jsl/runner.h>

struct jsl_runner__handover;

/** Where a runner puts collected files; see jsl_runner_opts. */
struct jsl_runner__sink {
	int (*put)(void *arg, const struct jsl_runner_collected *file,
		   jsl_runner_put_fn done, void *tag, void **ret_handle);
	void (*release)(void *arg, void *handle);
	void *arg;
};

/** Make job->handover, which passes on job->collection. Returns 0 or -ENOMEM. */
int jsl_runner__handover_new(struct jsl_runner_job *job, uint64_t owner);

/**
 * The job has its status. Returns true if it must wait for its files. Then
 * jsl_runner__job_finish() is called again. Otherwise its result has them.
 */
bool jsl_runner__handover_waits(struct jsl_runner__handover *h);

/** NULL is fine. */
void jsl_runner__handover_free(struct jsl_runner__handover *h);

#endif
