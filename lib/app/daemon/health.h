/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_HEALTH_H
#define JSL_DAEMON_HEALTH_H

/*
 * Collects the facts for the list of problems (problems.h) from a node. It looks once a
 * second by itself, to learn for how long a voter has been syncing. It also holds the
 * claim of a gateway's client to be the cluster's only sender of alerts.
 */

#include "app/daemon/problems.h"

struct event_base;
struct jsl_catalog;
struct jsl_health;

/** The functions of a node; see jsl/node.h and jsl/voters.h. Tests replace them. */
struct jsl_health_source {
	void *arg;
	struct jsl_election_leader (*leader)(void *arg);
	size_t (*infos)(void *arg, struct jsl_node_info *infos, size_t max);
	size_t (*voters)(void *arg, uint64_t *ret_ids);
	uint64_t (*lease_ms)(void *arg);
	int (*set_app_meta)(void *arg, const void *meta, size_t len); /* or NULL */
	const struct jsl_files_health *files; /* borrowed; NULL: there are none */
	const struct jsl_catalog *catalog;    /* borrowed; may be NULL */
};

/** The source for @node, which is borrowed while the result is used. */
struct jsl_health_source jsl_health_source_node(struct jsl_node *node);

/** Returns a collector (given), or NULL without memory. @base is borrowed. */
struct jsl_health *jsl_health_new(struct event_base *base,
				  struct jsl_health_source source);

/** Free it before its node. NULL is fine. */
void jsl_health_free(struct jsl_health *h);

/**
 * The facts at this moment, or NULL without memory. They are borrowed until the next
 * call, or until the program returns to the loop.
 */
const struct jsl_health_facts *jsl_health_look(struct jsl_health *h);

/** As jsl_health_look(), at the time @now_ms of a monotonic clock; for tests. */
const struct jsl_health_facts *jsl_health_look_at(struct jsl_health *h, uint64_t now_ms);

enum jsl_health_sender { JSL_SENDER_NONE, JSL_SENDER_THIS, JSL_SENDER_OTHER };

/**
 * Claims the role of the sender for @seconds, or resigns with 0. Returns who has the role
 * now. Gossip spreads a claim, and the oldest one wins, so two gateways may both have the
 * role for a moment, or during a partition. Only for a gateway: it uses the app_meta.
 */
enum jsl_health_sender jsl_health_claim(struct jsl_health *h, uint32_t seconds);

#endif
