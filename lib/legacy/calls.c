/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The functions of 0.1 that had no parameter for the size of a struct; see legacy.h.
 * Each passes on the size that the struct had in 0.1.
 */

#include <jsl/peer.h>

#include "base/sized.h"

#undef jsl_election_step
#undef jsl_gossip_step
#undef jsl_node_infos
#undef jsl_node_stats
#undef jsl_queue_leader_step
#undef jsl_queue_submitter_step
#undef jsl_queue_worker_step
#undef jsl_result_encode
#undef jsl_runner_run
#undef jsl_runner_stats
#undef jsl_spec_encode

#define ELECTION_EVENT	JSL_SIZE_0_1(jsl_election_event)
#define ELECTION_UPDATE JSL_SIZE_0_1(jsl_election_update)
#define GOSSIP_EVENT	JSL_SIZE_0_1(jsl_gossip_event)
#define GOSSIP_UPDATE	JSL_SIZE_0_1(jsl_gossip_update)
#define QUEUE_EVENT	JSL_SIZE_0_1(jsl_queue_event)
#define QUEUE_UPDATE	JSL_SIZE_0_1(jsl_queue_update)

int jsl_election_step(struct jsl_election *e, const struct jsl_election_event *ev,
		      struct jsl_election_update *ret_up)
{
	return jsl_election_step_sized(e, ev, ret_up, ELECTION_EVENT, ELECTION_UPDATE);
}

int jsl_gossip_step(struct jsl_gossip *g, const struct jsl_gossip_event *ev,
		    struct jsl_gossip_update *ret_up)
{
	return jsl_gossip_step_sized(g, ev, ret_up, GOSSIP_EVENT, GOSSIP_UPDATE);
}

int jsl_queue_leader_step(struct jsl_queue_leader *l, const struct jsl_queue_event *ev,
			  struct jsl_queue_update *ret_up)
{
	return jsl_queue_leader_step_sized(l, ev, ret_up, QUEUE_EVENT, QUEUE_UPDATE);
}

int jsl_queue_submitter_step(struct jsl_queue_submitter *s,
			     const struct jsl_queue_event *ev,
			     struct jsl_queue_update *ret_up)
{
	return jsl_queue_submitter_step_sized(s, ev, ret_up, QUEUE_EVENT, QUEUE_UPDATE);
}

int jsl_queue_worker_step(struct jsl_queue_worker *w, const struct jsl_queue_event *ev,
			  struct jsl_queue_update *ret_up)
{
	return jsl_queue_worker_step_sized(w, ev, ret_up, QUEUE_EVENT, QUEUE_UPDATE);
}

int jsl_spec_encode(struct jsl_blob **ret_payload, const struct jsl_spec *spec)
{
	return jsl_spec_encode_sized(ret_payload, spec, JSL_SIZE_0_1(jsl_spec));
}

int jsl_result_encode(struct jsl_blob **ret_payload, const struct jsl_result *result)
{
	return jsl_result_encode_sized(ret_payload, result, JSL_SIZE_0_1(jsl_result));
}

int jsl_runner_run(struct jsl_runner *r, const struct jsl_spec *spec,
		   jsl_runner_done_fn done, void *arg, struct jsl_runner_job **ret_job)
{
	return jsl_runner_run_sized(r, spec, done, arg, ret_job, JSL_SIZE_0_1(jsl_spec));
}

void jsl_runner_stats(const struct jsl_runner *r, struct jsl_runner_stats *ret_stats)
{
	jsl_runner_stats_sized(r, ret_stats, JSL_SIZE_0_1(jsl_runner_stats));
}

void jsl_node_stats(const struct jsl_node *n, struct jsl_node_stats *ret_stats)
{
	jsl_node_stats_sized(n, ret_stats, JSL_SIZE_0_1(jsl_node_stats));
}

size_t jsl_node_infos(const struct jsl_node *n, struct jsl_node_info *infos, size_t max)
{
	return jsl_node_infos_sized(n, infos, max, JSL_SIZE_0_1(jsl_node_info));
}
