/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_ROWS_H
#define JSL_STORE_API_ROWS_H

/* The RPC that reads the result rows of a private task (S33). */

#include "app/store/leader/rpc.h"

void jsl_store__serve_rows(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
