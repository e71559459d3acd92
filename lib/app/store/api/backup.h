/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_BACKUP_H
#define JSL_STORE_API_BACKUP_H

/*
 * The RPCs that send the whole state in pieces, and keep its files meanwhile.
 *
 * S18. A backup is a snapshot that belongs to one RPC. It is one state, whatever is
 * applied while its pieces are sent. A repeated RPC begins a new backup. While a
 * KEEP_FILES is open, the leader unlists no file.
 */

#include "app/store/leader/rpc.h"

void jsl_store__serve_backup(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_keep_files(struct jsl_store *s, struct jsl_store_waiter *w);
/** Ends the BACKUP or KEEP_FILES of @w, if it is one. Its gateway @will_repeat it. */
void jsl_store__drop_backup(struct jsl_store *s, struct jsl_store_waiter *w,
			    bool will_repeat);

#endif
