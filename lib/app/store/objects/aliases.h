/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_ALIASES_H
#define JSL_STORE_OBJECTS_ALIASES_H

/*
 * The aliases in the state: further names for versions of a function.
 *
 * S29. An alias is in the record of its version. So snapshots and endpoints have it, and
 * it ends with the function. One command takes it from one version and gives it to the
 * other. A version with an alias stays listed. Only a new version drops old ones, so a
 * gateway that still lacks a move can call the former version.
 */

#include "app/store/state/state.h"

/** The version of @function that has the alias @name, or NULL. */
struct jsl_state_version *jsl_aliases_version(const struct jsl_state *st,
					      const char *function, const char *name);

/** Writes the aliases of @function (borrowed) by name. Returns their number. */
size_t jsl_aliases_list(const struct jsl_state *st, const char *function,
			Store__Alias *ret_aliases[JSL_STORE_ALIASES_MAX]);

/** True if the PUT_ALIAS or DELETE_ALIAS @c is refused, or would change nothing. */
bool jsl_aliases_is_settled(const struct jsl_state *st, const Store__Command *c,
			    struct jsl_state_effect *ret_effect);

/* ---- for versions.c. These return 0, -ENOMEM or JSL_E_CORRUPT ---- */

/** Applies such a command. It may take parts out of @c. */
int jsl_aliases_apply(struct jsl_state *st, Store__Command *c,
		      struct jsl_state_effect *e);

/** Checks and counts the aliases of @v, which is not in the listed versions yet. */
int jsl_aliases_adopt(struct jsl_state *st, struct jsl_state_version *v);

/** Deletes the aliases of @v. */
void jsl_aliases_clear(struct jsl_state *st, struct jsl_state_version *v);

#endif
