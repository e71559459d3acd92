/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_PUBLISHER_H
#define JSL_STORE_LEADER_PUBLISHER_H

/*
 * The leader's side of the catalogs (catalog.h).
 *
 * W1. The leader numbers the changes of its session, and remembers the last of them. Each
 * subscriber has a place in that log. A subscriber with another edition, or one that has
 * fallen out of the log, also gets a pass over all versions. A page is made from the
 * state when it is sent, so a subscriber that stalls costs no memory.
 *
 * The reply to a change waits until each gateway has it, or for 2 s, as in S14.
 */

#include "app/store/leader/rpc.h"

#define JSL_STORE_CHANGES_MAX 4096 /* in the log */
#define JSL_STORE_PAGE_MAX    256  /* endpoints */
#define JSL_STORE_PAGES_MAX   8	   /* that a subscriber has not acknowledged */

struct jsl_store_publisher {
	uint64_t seq; /* of the last change; 1 stands for earlier sessions */
	uint64_t numbers[JSL_STORE_CHANGES_MAX]; /* of the versions, by seq */
};

/** Sends the endpoints that the applied command with the effect @e has changed. */
void jsl_store__publish(struct jsl_store *s, const struct jsl_state_effect *e);

/** Sends each subscriber what it lacks, as far as its window allows. */
void jsl_store__send_all_pages(struct jsl_store *s);

/** These take the messages of the subscriber @n. */
void jsl_store__subscribe(struct jsl_store *s, struct jsl_store_node *n,
			  uint64_t edition);
void jsl_store__take_known_seq(struct jsl_store *s, struct jsl_store_node *n,
			       uint64_t seq);
void jsl_store__serve_fetch(struct jsl_store *s, const struct jsl_store_node *n,
			    uint64_t number);

/** True if some endpoint has yet to be sent to @n. */
bool jsl_store__is_behind(const struct jsl_store *s, const struct jsl_store_node *n);

/** True if the catalogs of all gateways have the changes up to @seq, once @w has its
 * reply. */
bool jsl_store__is_published(const struct jsl_store *s, const struct jsl_store_waiter *w,
			     uint64_t seq);

#endif
