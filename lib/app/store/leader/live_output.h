/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_LIVE_OUTPUT_H
#define JSL_STORE_LEADER_LIVE_OUTPUT_H

/*
 * The output of runs that have not ended. Only the worker has it. The leader sends a
 * Read, and the worker replies with an Output of the same number. After a Read, the
 * worker also notifies the leader once when the run has changed.
 *
 * S2. To cancel a job, the leader first reads its output so far. After a second without
 * an Output, it ends the job without output.
 *
 * S11. The leader sends a Read for each WATCH, and passes the Output on. It passes on
 * only the output of an execution whose STARTED is applied. So a reader that continues at
 * another gateway or leader never gets a mix of two executions.
 */

#include "app/store/leader/tasks.h"

/* Numbers of Reads with a fixed meaning. Each waiter has a higher number of its own. */
enum {
	JSL_STORE_READ_NOTIFY,	 /* an Output without a Read: the run has changed */
	JSL_STORE_READ_COMPILED, /* has the first case compiled? (S10) */
	JSL_STORE_READ_CANCEL,
	JSL_STORE_READS_RESERVED
};

/** Serves the WATCH or WATCH_CALL of @w for @t. */
void jsl_store__watch(struct jsl_store *s, struct jsl_store_waiter *w,
		      struct jsl_store_task *t);
void jsl_store__cancel(struct jsl_store *s, struct jsl_store_task *t);

/** Reads the run @id again, because it or the link to its worker has changed. */
void jsl_store__read_again(struct jsl_store *s, struct jsl_queue_id id);
void jsl_store__take_output(struct jsl_store *s, struct jsl_queue_node from,
			    Store__Output *o);

#endif
