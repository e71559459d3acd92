/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_MODEL_PLACEMENT_H
#define JSL_FUNCTIONS_MODEL_PLACEMENT_H

/*
 * Where the instances of a version run (W2). Each node orders the workers by a hash of
 * the version's placement and the worker's id (rendezvous hashing: Thaler and
 * Ravishankar, 1998). So nodes with the same members agree without a message, and a
 * worker that comes or goes leaves the order of the others as it is. All releases must
 * use the same hash.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <jsl/job.h>
#include <jsl/node.h>

/** Workers with a higher score come first. No two workers have the same score. */
uint64_t jsl_placement_score(uint64_t placement, uint64_t worker);

/** The part of @total that the worker at @rank, counted from 0, gets among @n workers. */
uint32_t jsl_placement_part(uint32_t total, size_t rank, size_t n);

/** The part of @total that @worker gets among the @n @workers; 0 if it is none of them.
 */
uint32_t jsl_placement_part_of(uint32_t total, uint64_t placement, uint64_t worker,
			       const uint64_t *workers, size_t n);

/** True if a worker's list of JDKs (its app_meta) has @jdk. NULL or "" is the default. */
bool jsl_placement_has_jdk(struct jsl_bytes jdks, const char *jdk);

/** True if a worker with @features has all that a version @needs. */
static inline bool jsl_placement_has_features(uint64_t features, uint64_t needs)
{
	return (needs & ~features) == 0;
}

/** True if @info is a fit worker that runs handlers and has @jdk. */
bool jsl_placement_can_host(const struct jsl_node_info *info, const char *jdk);

/** True if @info is stopping. It gets no part, but its instances still serve (W16). */
static inline bool jsl_placement_is_draining(const struct jsl_node_info *info)
{
	return (info->conditions & JSL_NODE_DRAINING) != 0;
}

/** True if @info cannot run programs. A drained worker merely declines them (M5). */
static inline bool jsl_placement_is_broken(const struct jsl_node_info *info)
{
	return info->unfit && !jsl_placement_is_draining(info);
}

#endif
