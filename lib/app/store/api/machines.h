/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_MACHINES_H
#define JSL_STORE_API_MACHINES_H

/*
 * The RPCs about machines and invitations. A handler replies if the records already have
 * the requested change. Otherwise it appends the change, and is served again afterwards.
 */

#include "app/store/leader/rpc.h"

void jsl_store__serve_machines(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_invite(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_revoke_invitation(struct jsl_store *s, struct jsl_store_waiter *w);
/** DRAIN_MACHINE, RESUME_MACHINE and REMOVE_MACHINE. */
void jsl_store__serve_machine_change(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
