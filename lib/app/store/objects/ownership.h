/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_OWNERSHIP_H
#define JSL_STORE_OBJECTS_OWNERSHIP_H

/*
 * Transfers a function to another owner, in the state.
 *
 * S37. One command moves the listed versions with their aliases and files, the settings,
 * and the right to read the jobs of students. The rows belong to the function's name, so
 * they need no change. Versions that only unfinished jobs still use (S4) stay with the
 * previous owner.
 */

#include "app/store/state/state.h"

/** At least the bytes by which a transfer of the function @name to @to grows the state.
 */
uint64_t jsl_ownership_cost(const struct jsl_state *st, const char *name,
			    const struct jsl_state_owner *to);

/** The settings that the function of @newest has after a transfer. They borrow from @st.
 */
Store__Settings jsl_ownership_settings(const struct jsl_state *st,
				       const struct jsl_state_version *newest);

/**
 * Transfers the function @name, which must exist, to the different owner @to. @wall_ms is
 * the time of the command. Returns 0, -ENOMEM or JSL_E_CORRUPT.
 */
int jsl_ownership_transfer(struct jsl_state *st, const char *name,
			   struct jsl_state_owner *to, uint64_t wall_ms);

#endif
