/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Checks at compile time that the public options can grow. Name each new last field here.
 * "Compatibility" in doc/library.md says how each kind of struct may grow.
 */
#include <jsl/peer.h>

#include "base/sized.h"

/*
 * Options grow at their end. Padding there may hold anything, so it must not become a new
 * field: the part that 0.1 has ends with @released and its padding, `headers` comes next,
 * and nothing follows @last.
 */
#define OPTIONS(name, released, last)                                       \
	_Static_assert(offsetof(struct name, headers) ==                    \
			       JSL_SIZE_UP_TO(struct name, released),       \
		       #name ": headers does not begin where 0.1 ended");   \
	_Static_assert(sizeof(struct name) ==                               \
			       offsetof(struct name, last) +                \
				       sizeof(((struct name *)NULL)->last), \
		       #name ": padding at the end, or " #last " is not the last field")

OPTIONS(jsl_node_opts, policy, bootstrap_text);
OPTIONS(jsl_node_job_opts, arg, needs);
OPTIONS(jsl_runner_opts, fit_arg, class_archives_mb);
OPTIONS(jsl_election_opts, granularity_us, lease_max_us);
OPTIONS(jsl_gossip_opts, budget_bytes, headers);
OPTIONS(jsl_queue_leader_opts, seed, headers);
OPTIONS(jsl_queue_submitter_opts, seed, headers);
OPTIONS(jsl_queue_worker_opts, seed, headers);
