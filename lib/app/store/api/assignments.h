/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_ASSIGNMENTS_H
#define JSL_STORE_API_ASSIGNMENTS_H

/* Checks the requests about an assignment, and shows what its students may see (S32). */

#include "app/store/leader/rpc.h"

/** False if the caller of @w is a student who may not use @v with @own; refuses @w. */
bool jsl_store__check_student(struct jsl_store *s, struct jsl_store_waiter *w,
			      const Store__Request *own,
			      const struct jsl_state_version *v);

/** False if the new @job is a submission after the deadline; refuses @w. */
bool jsl_store__check_deadline(struct jsl_store *s, struct jsl_store_waiter *w,
			       const Store__Job *job);

/**
 * False if @r has a statement, starter files or a deadline that its function cannot have;
 * refuses @w. The function will have @settings, and @code as its newest version.
 */
bool jsl_store__check_task_settings(struct jsl_store *s, struct jsl_store_waiter *w,
				    const Store__Request *r, const Store__Request *code,
				    const Store__Settings *settings);

/**
 * Sends @reply, with the statement, the starter files and the samples of @v if the caller
 * may see them. @v may be NULL.
 */
void jsl_store__reply_with_samples(struct jsl_store *s, struct jsl_store_waiter *w,
				   const struct jsl_state_version *v,
				   Store__RpcReply reply);

#endif
