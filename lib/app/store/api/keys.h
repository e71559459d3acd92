/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_KEYS_H
#define JSL_STORE_API_KEYS_H

/* The RPCs with which administrators list, change and delete API keys (S14). */

#include "app/store/leader/rpc.h"

void jsl_store__serve_keys(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_put_key(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_new_secret(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete_key(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
