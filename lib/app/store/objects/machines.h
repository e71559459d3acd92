/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_MACHINES_H
#define JSL_STORE_OBJECTS_MACHINES_H

/*
 * The records of machines and invitations as one stored object (M1). They are few and
 * seldom change, so the leader derives each revision, and the voters check only that it
 * follows theirs.
 */

#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_machines_kind;

#endif
