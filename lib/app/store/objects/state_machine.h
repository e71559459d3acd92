/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_STATE_MACHINE_H
#define JSL_STORE_OBJECTS_STATE_MACHINE_H

/*
 * The replicated state machine: it applies commands to the state, and saves and loads
 * snapshots. The kinds of stored objects (kind.h) do the actual work.
 *
 * S1. A command may come twice, or after commands that its leader did not know. So each
 * command checks the state again. A repeated SUBMIT and a second END change nothing.
 *
 * S17. The effect of a command never changes, because each start applies the log of an
 * earlier release again. An unknown command stops the voter.
 *
 * After an error the state may be half changed, and can only be freed. The peer then
 * stops, and its next start applies the journal again.
 */

#include "app/store/objects/kind.h"

/** Call jsl_state_deinit() even if this fails. */
int jsl_state_init(struct jsl_state *st, uint64_t seed);
void jsl_state_deinit(struct jsl_state *st);
void jsl_state_check(const struct jsl_state *st);

/** The description of the commands of @kind, or NULL if this release has none. */
const struct jsl_command_type *jsl_state_command_type(Store__Command__Kind kind);
/** May take parts out of @c. Also returns JSL_E_VERSION for an unknown kind (S17). */
int jsl_state_apply(struct jsl_state *st, Store__Command *c,
		    struct jsl_state_effect *ret_effect);

/** Captures @st in the empty @s, for jsl_state_snapshot_write(). */
int jsl_state_snapshot_begin(struct jsl_state_snapshot *s, const struct jsl_state *st);
/** A whole snapshot at once (given), or NULL without memory. */
struct jsl_blob *jsl_state_save(const struct jsl_state *st);
/** Fills a new state from a snapshot. Also returns JSL_E_VERSION. */
int jsl_state_load(struct jsl_state *st, ProtobufCBinaryData bytes);
/** Makes the loaded state of a backup the first state of a new history (S20). */
int jsl_state_restore(struct jsl_state *st, uint64_t wall_us);

#endif
