/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_VOLUME_MOVES_H
#define JSL_STORE_API_VOLUME_MOVES_H

/*
 * The RPCs that begin a move (S50). A move stops the function, so they refuse one that
 * would certainly fail.
 */

#include "app/store/leader/rpc.h"

void jsl_store__serve_move_volume(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_recover_volume(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
