/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_ARCHIVER_H
#define JSL_RUNNER_JOB_ARCHIVER_H

/*
 * An archiver is an internal job that builds the class archive of an application from its
 * class list (W35). Its sandbox has the application's bundle, but not its variables,
 * files, network or volume, and it runs none of its code. One runs at a time, with the
 * weight of an idle instance of the same owner.
 */

#include "runner/job/job.h"

/** Give @job an archive, unless its @spec or the runner rule that out. */
void jsl_runner__archiver_attach(struct jsl_runner_job *job, const struct jsl_spec *spec);

/**
 * Store the class @list of @job's archive and queue an archiver, if it still lacks one.
 * An archiver that @is_urgent runs next.
 */
void jsl_runner__archiver_add_list(const struct jsl_runner_job *job,
				   struct jsl_bytes list, bool is_urgent);

/** Let the next archiver run, if none does. */
void jsl_runner__archivers_admit(struct jsl_runner__jobs *jobs);

/** @vm could not map the archive of its application. Its job gets an ordinary JVM. */
void jsl_runner__archiver_rejected(const struct jsl_runner__jobs *jobs,
				   const struct jsl_runner__vm *vm);

#endif
