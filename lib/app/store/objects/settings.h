/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_SETTINGS_H
#define JSL_STORE_OBJECTS_SETTINGS_H

/*
 * The settings of functions as stored objects. They have no command of their own: a
 * DEPLOY changes them (versions.h), and schedules record their progress in them.
 *
 * S24. The settings of a function hold for all its versions. They stay until a command
 * names them, and end with the function.
 */

#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_settings_kind;

/** Replaces the settings of a listed function by a copy of @settings. */
int jsl_state_set_settings(struct jsl_state *st, const Store__Settings *settings);

/** Deletes the settings of the function that the version @of belongs to. */
void jsl_state_drop_settings(struct jsl_state *st, const struct jsl_state_version *of);

/** Removes the domains of the functions of @owner that it has no grant for (S45). */
int jsl_state_withdraw_domains(struct jsl_state *st, const struct jsl_state_owner *owner);

#endif
