/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLUSTER_SETTERS_H
#define JSL_CLUSTER_SETTERS_H

/*
 * Changes to a running cluster that have no event. Call them between two steps. Then step
 * with a TIMER event, which sends the resulting messages.
 */

#include "cluster/cluster.h"

/** Peer @id has another address. May also be called during a step. */
void jsl_cluster_set_addr(struct jsl_cluster *c, uint64_t id,
			  const struct jsl_addr *addr);

/** Whether the disk takes longer than a heartbeat now (L10). */
void jsl_cluster_set_slow_disk(struct jsl_cluster *c, bool slow);

/** The bits of enum jsl_node_condition that only the owner of the disk knows. */
void jsl_cluster_set_disk_conditions(struct jsl_cluster *c, uint32_t conditions);

/** L34: new voters must know @format. Needs no step. */
void jsl_cluster_require_format(struct jsl_cluster *c, uint64_t format);

/** From the next step on, a worker is also wanted while there is no leader, unless it is
 * likely to become the leader. */
void jsl_cluster_want_early(struct jsl_cluster *c);

/** There may be a node at @addr: look for it (G2). */
void jsl_cluster_seed(struct jsl_cluster *c, uint64_t now_us,
		      const struct jsl_addr *addr);

/** Replaces the metadata of the application. @len is at most JSL_CLUSTER_APP_META_MAX. */
void jsl_cluster_set_app_meta(struct jsl_cluster *c, uint64_t now_us, const void *meta,
			      size_t len);

/** Add @addr to the metadata of this node. Returns false if there is no room. */
bool jsl_cluster_announce(struct jsl_cluster *c, uint64_t now_us,
			  const struct jsl_addr *addr);

#endif
