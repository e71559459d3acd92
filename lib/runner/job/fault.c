/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tells the faults of a worker from the results of programs (Q16). The disk may fail in
 * the opener or the checker of a job, which are jobs of their own. So every failure of
 * the disk during the job counts.
 */

#include "config.h"

#include "runner/runner_int.h"

enum jsl_runner_fault jsl_runner_job_fault(const struct jsl_runner_job *job)
{
	bool disk_failed = job->r->stats.disk_failures != job->disk_failures_before;

	switch (job->result.value.status) {
	case JSL_STATUS_NO_SANDBOX: return JSL_RUNNER_FAULT_GENERAL;
	case JSL_STATUS_INTERNAL:
		return disk_failed ? JSL_RUNNER_FAULT_GENERAL : JSL_RUNNER_FAULT_ISOLATED;
	default:
		return job->blames_worker ? JSL_RUNNER_FAULT_ISOLATED
					  : JSL_RUNNER_FAULT_NONE;
	}
}
