/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_ALIASES_H
#define JSL_STORE_API_ALIASES_H

/* The RPCs that set and delete aliases (S29). */

#include "app/store/leader/rpc.h"

void jsl_store__serve_put_alias(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete_alias(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
