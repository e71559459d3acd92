/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_SESSION_H
#define JSL_STORE_SESSION_H

/*
 * The session of a leader. It is open while the node leads and its journal is open (Q14).
 * It has nothing that must survive it. The next session builds its tasks from the state.
 * Gateways repeat their RPCs (S12), and workers report their runs (S7).
 */

#include "app/store/leader/outbox.h"

void jsl_store__session_open(struct jsl_store *s, const struct jsl_service_event *ev);
/** Does nothing without a session. The runs go on for the next one. */
void jsl_store__session_close(struct jsl_store *s);

/** Takes an event of the open session. */
void jsl_store__session_event(struct jsl_store *s, const struct jsl_service_event *ev);

/** Acts on an applied command, and replies to the RPC that has caused it. */
void jsl_store__session_applied(struct jsl_store *s, struct jsl_state_effect *e,
				struct jsl_store_context context);

/** Does the work that is due. Call this at the end of each step. */
void jsl_store__session_advance(struct jsl_store *s);
uint64_t jsl_store__session_due(const struct jsl_store *s);

void jsl_store__session_check(const struct jsl_store *s);

#endif
