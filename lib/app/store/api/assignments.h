/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_ASSIGNMENTS_H
#define JSL_STORE_API_ASSIGNMENTS_H

/* Checks the requests of students, and shows an assignment's samples (S32). */

#include "app/store/leader/rpc.h"

/** False if the caller of @w is a student who may not use @v with @own; refuses @w. */
bool jsl_store__check_student(struct jsl_store *s, struct jsl_store_waiter *w,
			      const Store__Request *own,
			      const struct jsl_state_version *v);
/** Sends @reply, with the samples of @v if the caller may see them. @v may be NULL. */
void jsl_store__reply_with_samples(struct jsl_store *s, struct jsl_store_waiter *w,
				   const struct jsl_state_version *v,
				   Store__RpcReply reply);

#endif
