/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_RELEASES_H
#define JSL_STORE_API_RELEASES_H

/*
 * Takes a validated change of a function or an alias to its commit (S40 to S42).
 *
 * The RPC of a rollout is served several times, and each time its handler validates the
 * request and derives the command from the present state. So a change that has waited
 * needs no rules of its own. Its candidates stay as long as they match the command.
 */

#include "app/store/leader/rpc.h"
#include "spec/volume_path.h"

struct jsl_store_proposal {
	Store__Command command;
	uint64_t cost;			     /* see jsl_store__append_for() */
	const struct jsl_state_owner *owner; /* of the function afterwards */
	/* Only for a deployment: */
	const Store__Request *request;	      /* of the command, unpacked */
	const struct jsl_state_version *base; /* whose fields it has taken, or NULL */
	Store__Volume volume; /* the command points here if the function has one */
	char volume_path[JSL_VOLUME_PATH_SIZE];
};

/**
 * Call this before validating the change of @w. Returns false if there is nothing to do,
 * because the change is committed, is in the outbox, or has been superseded.
 */
bool jsl_store__change_is_open(struct jsl_store *s, struct jsl_store_waiter *w);

/** Replies to @w, appends its command, or parks it during its rollout. */
void jsl_store__propose(struct jsl_store *s, struct jsl_store_waiter *w,
			const struct jsl_store_proposal *p);

#endif
