/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_ROLLOUT_VIEWS_H
#define JSL_STORE_API_ROLLOUT_VIEWS_H

/* What a client learns about a rollout: its progress, its failure and its warnings. */

#include "app/store/leader/rollouts.h"

struct jsl_store_warnings {
	char *of[JSL_STORE_CANDIDATES_MAX];
	char texts[JSL_STORE_CANDIDATES_MAX][2 * JSL_STORE_TEXT_MAX];
};

/** ROLLOUT. */
void jsl_store__serve_rollout(struct jsl_store *s, struct jsl_store_waiter *w);

/** Refuses @w with the result of the candidate @c, which has failed. */
void jsl_store__refuse_start(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_store_candidate *c);

/** Why no worker has started @c (borrowed). */
const char *jsl_store__obstacle(const struct jsl_store_candidate *c);

/** Adds the warnings of @r to @reply, which then points into @room. */
void jsl_store__add_warnings(Store__RpcReply *reply, const struct jsl_store_rollout *r,
			     struct jsl_store_warnings *room);

#endif
