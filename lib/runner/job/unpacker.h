/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_UNPACKER_H
#define JSL_RUNNER_JOB_UNPACKER_H

/*
 * An unpacker fills the directories of a bundle. It is a job without a slot, whose JVM
 * runs the agent's class Unpacker and no submitted code. That JVM reads hostile bytes, so
 * its report is checked.
 */

#include "runner/job/job.h"

/** Start an unpacker for @user's bundle. Each outcome goes to
 * jsl_runner__bundle_unpacked(). */
void jsl_runner__unpack(const struct jsl_runner_job *user);

/** Cancel the unpackers of the bundles that no job waits for. */
void jsl_runner__unpackers_tidy(struct jsl_runner__jobs *jobs);

#endif
