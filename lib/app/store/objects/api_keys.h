/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_API_KEYS_H
#define JSL_STORE_OBJECTS_API_KEYS_H

/*
 * API keys as stored objects. Each key is the owner of other objects, so a deleted key
 * stays in the state, without its secret, until it owns nothing.
 */

#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_api_key_kind;

/** Frees @owner if its key is deleted and it owns nothing. */
void jsl_state_collect_owner(struct jsl_state *st, struct jsl_state_owner *owner);

/** Adds @more, 1 or -1, to n_taught of the teacher of @job, if it has a teacher. */
void jsl_state_count_taught(struct jsl_state *st, const Store__Job *job, int more);

#endif
