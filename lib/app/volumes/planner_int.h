/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_PLANNER_INT_H
#define JSL_VOLUMES_PLANNER_INT_H

/*
 * The two halves of a planner. planner.c chooses, begins and ends the steps. outcomes.c
 * enters what they have done into the agenda and the inventory.
 */

#include "app/volumes/planner.h"

/** The caller is about to carry out this action of the arbiter. */
void jsl_planner__observe(struct jsl_planner *p, uint64_t now_ms,
			  const struct jsl_arbiter_action *order);
/** The step has ended, and has its outcome. */
void jsl_planner__conclude(struct jsl_planner *p, uint64_t now_ms);

#endif
