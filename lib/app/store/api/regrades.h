/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_REGRADES_H
#define JSL_STORE_API_REGRADES_H

/*
 * The leader's part of a regrade (S48). The rows record which attempts wait, so a new
 * leader continues from the state alone. It submits a few jobs of each task at a time.
 *
 * The jobs run under the rules for students, but belong to the owner of the task and use
 * its share of the slots. They are exempt from `per_minute` and `waiting`, because a
 * large class would otherwise lock its teacher out.
 */

#include "app/store/leader/rpc.h"

void jsl_store__serve_regrade(struct jsl_store *s, struct jsl_store_waiter *w);

/** Call this after each command, which may make a further job possible. */
void jsl_store__regrades_applied(struct jsl_store *s, const struct jsl_state_effect *e);

void jsl_store__regrades_advance(struct jsl_store *s);
uint64_t jsl_store__regrades_due(const struct jsl_store *s);

#endif
