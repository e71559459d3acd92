/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_MOVES_H
#define JSL_STORE_LEADER_MOVES_H

/*
 * Drives the move of a volume (S50). Each step follows from the record and the reports of
 * the two workers, so any leader can continue it.
 */

#include "app/store/leader/nodes.h"

/** Appends the next command that the move of @v needs, if any. */
void jsl_store__advance_move(struct jsl_store *s, const Store__Volume *v);

#endif
