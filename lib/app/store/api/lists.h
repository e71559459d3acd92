/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_LISTS_H
#define JSL_STORE_API_LISTS_H

/*
 * The RPCs that select jobs by filters, to list or to cancel them.
 *
 * S13. A list looks at a bounded number of jobs. With `since` it follows end_seq, and
 * tells the reader if a job after its mark is gone.
 */

#include "app/store/leader/rpc.h"

void jsl_store__serve_list(struct jsl_store *s, struct jsl_store_waiter *w);
/** Replies when the jobs that it has cancelled have ended. */
void jsl_store__serve_cancel_many(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
