/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_VERSIONS_H
#define JSL_STORE_OBJECTS_VERSIONS_H

/*
 * The versions of functions as stored objects, with the commands that deploy and delete
 * functions. The record of a version includes its aliases (aliases.h).
 *
 * S4. An unfinished job keeps the version of its function, even a deleted one.
 *
 * S23. The newest version of a deleted function stays for seven days without its request.
 * It keeps the name for its owner, and the next version continues its numbers.
 */

#include "app/store/model/settings.h"
#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_version_kind;

/** The bytes that count against the capacity. */
uint64_t jsl_state_version_cost(size_t request_len);

/** True if the PUT_FUNCTION or DEPLOY @c has another request than the newest version. */
bool jsl_state_adds_version(const struct jsl_state *st, const Store__Command *c);
/** True if such a command would change nothing: it is refused, or the state has it. */
bool jsl_state_is_settled(const struct jsl_state *st, const Store__Command *c,
			  struct jsl_state_effect *ret_effect);

/** True if @c gives an existing function another owner (S37). */
bool jsl_state_is_transfer(const struct jsl_state *st, const Store__Command *c);

/* For a rollout, these predict the result of such a command. They borrow from @c. */

/** The version that @c adds to a store of @format. */
Store__Version jsl_state_next_version(const struct jsl_state *st, const Store__Command *c,
				      uint32_t format);
/** The settings after @c, in a store of format 3 or later. */
void jsl_state_next_settings(const struct jsl_state *st, const Store__Command *c,
			     struct jsl_settings *ret_next);

/** Sets stored->function, if the job names a version, and keeps that version (S4). */
void jsl_state_use_version(struct jsl_state *st, struct jsl_state_job *stored);
/** Clears stored->function. This frees a deleted version that no other job uses. */
void jsl_state_release_version(struct jsl_state *st, struct jsl_state_job *stored);

#endif
