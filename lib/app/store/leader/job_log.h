/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_JOB_LOG_H
#define JSL_STORE_LEADER_JOB_LOG_H

/*
 * Decides which runs of jobs go into the log of their function (W17). The owner of the
 * function reads that log, so it gets nothing that a call would not have shown there.
 */

#include "app/store/leader/store_int.h"

/** @run belongs to a job whose request is unpacked. @result is not reduced yet (S25). */
void jsl_store__log_run(const struct jsl_store *s, const struct jsl_store_run *run,
			const struct jsl_result *result);

#endif
