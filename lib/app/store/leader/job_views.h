/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_JOB_VIEWS_H
#define JSL_STORE_LEADER_JOB_VIEWS_H

/*
 * Jobs as users see them. A view borrows from the state.
 *
 * S13. The leader serves reads from its state, within its lease (L18).
 *
 * S32. Each reply with a stored job passes jsl_redact() if its reader is a student.
 *
 * S21. The leader reports the end of each stored job to one gateway, which counts and
 * logs it. It prefers the gateway that has submitted the job. A report is not repeated.
 */

#include "app/store/leader/rpc.h"

/** Sends @reply with the summaries of @n @jobs, at most JSL_STORE_LIST_MAX. */
void jsl_store__reply_list(struct jsl_store *s, struct jsl_store_waiter *w,
			   const Store__Job *const *jobs, size_t n,
			   Store__RpcReply reply);
/**
 * Replies with a stored job. With @after, it has only the cases that have ended after
 * that cursor. @after and the live @output may be NULL.
 */
void jsl_store__reply_job(struct jsl_store *s, struct jsl_store_waiter *w,
			  const struct jsl_state_job *stored, const Store__Cursor *after,
			  Store__Output *output);
/** Replies with a job that is not stored. @result and @output may be NULL. */
void jsl_store__reply_call(struct jsl_store *s, struct jsl_store_waiter *w,
			   const Store__Job *job, const struct jsl_blob *result,
			   Store__Output *output);

/** Reports the ended @job to the gateway @preferred, or else to another one (S21). */
void jsl_store__report_end(struct jsl_store *s, const Store__Job *job,
			   uint64_t preferred);

#endif
