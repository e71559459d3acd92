/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_DISKS_H
#define JSL_STORE_API_DISKS_H

/*
 * The RPCs about replicated disks (S52). A handler that appends a command runs again when
 * that is applied, and then finds its work done, as a repeated RPC does.
 */

#include "app/store/leader/rpc.h"

void jsl_store__serve_disks(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_create_disk(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_adopt_disk(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_move_disk(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_resize_disk(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete_disk(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
