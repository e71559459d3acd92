/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The callbacks of a job in 0.1, which get a message of the work queue; see legacy.h.
 */

#include "legacy/legacy.h"

bool jsl_legacy_notify_end(const struct jsl_node_job_opts *opts,
			   const struct jsl_queue_message *m)
{
	if (opts->result == NULL)
		return false;
	opts->result(opts->arg, m);
	return true;
}

bool jsl_legacy_notify_progress(const struct jsl_node_job_opts *opts,
				const struct jsl_queue_message *m)
{
	if (opts->progress == NULL)
		return false;
	opts->progress(opts->arg, m);
	return true;
}
