/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The layout that the public structs had in 0.1; see legacy.h. This file does not compile
 * if a field moves, because that would break compiled programs.
 */
#include <jsl/peer.h>

#include "base/sized.h"

#ifdef __LP64__
/* The offsets of all options that 0.1 has. */
#define AT(name, field, offset)                                  \
	_Static_assert(offsetof(struct name, field) == (offset), \
		       #name ": " #field " has moved")

AT(jsl_node_opts, size, 0);
AT(jsl_node_opts, base, 8);
AT(jsl_node_opts, log, 16);
AT(jsl_node_opts, callbacks, 40);
AT(jsl_node_opts, cluster, 120);
AT(jsl_node_opts, id, 128);
AT(jsl_node_opts, addr, 136);
AT(jsl_node_opts, peers, 160);
AT(jsl_node_opts, n_peers, 168);
AT(jsl_node_opts, join, 176);
AT(jsl_node_opts, n_join, 184);
AT(jsl_node_opts, data_dir, 192);
AT(jsl_node_opts, slots, 200);
AT(jsl_node_opts, app_meta, 208);
AT(jsl_node_opts, app_meta_len, 216);
AT(jsl_node_opts, secrets, 224);
AT(jsl_node_opts, n_secrets, 232);
AT(jsl_node_opts, heartbeat_ms, 240);
AT(jsl_node_opts, lease_ms, 248);
AT(jsl_node_opts, finalize_ms, 256);
AT(jsl_node_opts, prepare_ms, 264);
AT(jsl_node_opts, probe_interval_ms, 272);
AT(jsl_node_opts, probe_timeout_ms, 280);
AT(jsl_node_opts, cleanup_ms, 288);
AT(jsl_node_opts, suspicion_mult, 296);
AT(jsl_node_opts, trust_refused, 300);
AT(jsl_node_opts, max_jobs, 304);
AT(jsl_node_opts, max_mb, 308);
AT(jsl_node_opts, max_deaths, 312);
AT(jsl_node_opts, inventory_wait_ms, 320);
AT(jsl_node_opts, resume_ms, 328);
AT(jsl_node_opts, drain_ms, 336);
AT(jsl_node_opts, result_keep_ms, 344);
AT(jsl_node_opts, policy, 352);
AT(jsl_node_opts, headers, 360);
AT(jsl_node_opts, listen, 368);
AT(jsl_node_opts, peer_names, 376);
AT(jsl_node_opts, join_names, 384);
AT(jsl_node_opts, addr_name, 392);
AT(jsl_node_opts, on_start, 400);

AT(jsl_node_job_opts, size, 0);
AT(jsl_node_job_opts, payload, 8);
AT(jsl_node_job_opts, wait_ms, 16);
AT(jsl_node_job_opts, limit_ms, 24);
AT(jsl_node_job_opts, key, 32);
AT(jsl_node_job_opts, result, 48);
AT(jsl_node_job_opts, progress, 56);
AT(jsl_node_job_opts, arg, 64);
AT(jsl_node_job_opts, headers, 72);

AT(jsl_runner_opts, size, 0);
AT(jsl_runner_opts, base, 8);
AT(jsl_runner_opts, log, 16);
AT(jsl_runner_opts, slots, 40);
AT(jsl_runner_opts, limits, 44);
AT(jsl_runner_opts, isolation, 80);
AT(jsl_runner_opts, cgroup, 84);
AT(jsl_runner_opts, user, 88);
AT(jsl_runner_opts, java_home, 96);
AT(jsl_runner_opts, jdks, 104);
AT(jsl_runner_opts, n_jdks, 112);
AT(jsl_runner_opts, agent_jar, 120);
AT(jsl_runner_opts, box, 128);
AT(jsl_runner_opts, class_cache_bytes, 136);
AT(jsl_runner_opts, cache_dir, 144);
AT(jsl_runner_opts, archive_after_ms, 152);
AT(jsl_runner_opts, fit, 160);
AT(jsl_runner_opts, fit_arg, 168);
AT(jsl_runner_opts, headers, 176);

AT(jsl_election_opts, size, 0);
AT(jsl_election_opts, id, 8);
AT(jsl_election_opts, voters, 16);
AT(jsl_election_opts, n_voters, 24);
AT(jsl_election_opts, boot, 32);
AT(jsl_election_opts, seed, 40);
AT(jsl_election_opts, record_id, 48);
AT(jsl_election_opts, cluster_id, 64);
AT(jsl_election_opts, config_hash, 96);
AT(jsl_election_opts, record, 128);
AT(jsl_election_opts, heartbeat_us, 136);
AT(jsl_election_opts, lease_us, 144);
AT(jsl_election_opts, finalize_us, 152);
AT(jsl_election_opts, prepare_us, 160);
AT(jsl_election_opts, settle_us, 168);
AT(jsl_election_opts, rate_error_ppm, 176);
AT(jsl_election_opts, granularity_us, 184);
AT(jsl_election_opts, headers, 192);

AT(jsl_gossip_opts, size, 0);
AT(jsl_gossip_opts, id, 8);
AT(jsl_gossip_opts, boot, 16);
AT(jsl_gossip_opts, seed, 24);
AT(jsl_gossip_opts, addr, 32);
AT(jsl_gossip_opts, meta, 56);
AT(jsl_gossip_opts, meta_len, 64);
AT(jsl_gossip_opts, probe_interval_us, 72);
AT(jsl_gossip_opts, probe_timeout_us, 80);
AT(jsl_gossip_opts, suspicion_mult, 88);
AT(jsl_gossip_opts, cleanup_us, 96);
AT(jsl_gossip_opts, budget_bytes, 104);
AT(jsl_gossip_opts, headers, 112);

AT(jsl_queue_leader_opts, size, 0);
AT(jsl_queue_leader_opts, self, 8);
AT(jsl_queue_leader_opts, max_jobs, 24);
AT(jsl_queue_leader_opts, max_bytes, 32);
AT(jsl_queue_leader_opts, max_deaths, 40);
AT(jsl_queue_leader_opts, inventory_wait_us, 48);
AT(jsl_queue_leader_opts, resume_us, 56);
AT(jsl_queue_leader_opts, silence_us, 64);
AT(jsl_queue_leader_opts, policy, 72);
AT(jsl_queue_leader_opts, seed, 80);
AT(jsl_queue_leader_opts, headers, 88);

AT(jsl_queue_submitter_opts, size, 0);
AT(jsl_queue_submitter_opts, self, 8);
AT(jsl_queue_submitter_opts, max_jobs, 24);
AT(jsl_queue_submitter_opts, max_bytes, 32);
AT(jsl_queue_submitter_opts, seed, 40);
AT(jsl_queue_submitter_opts, headers, 48);

AT(jsl_queue_worker_opts, size, 0);
AT(jsl_queue_worker_opts, self, 8);
AT(jsl_queue_worker_opts, slots, 24);
AT(jsl_queue_worker_opts, result_keep_us, 32);
AT(jsl_queue_worker_opts, result_max_bytes, 40);
AT(jsl_queue_worker_opts, floor, 48);
AT(jsl_queue_worker_opts, voter, 72);
AT(jsl_queue_worker_opts, seed, 80);
AT(jsl_queue_worker_opts, headers, 88);

AT(jsl_node_callbacks, arg, 0);
AT(jsl_node_callbacks, role, 8);
AT(jsl_node_callbacks, leader, 16);
AT(jsl_node_callbacks, member, 24);
AT(jsl_node_callbacks, work_arg, 32);
AT(jsl_node_callbacks, start, 40);
AT(jsl_node_callbacks, stop, 48);
AT(jsl_node_callbacks, wanted, 56);
AT(jsl_node_callbacks, left, 64);
AT(jsl_node_callbacks, fatal, 72);

/* Structs that stand in others or in arrays: these keep their size. */
#define KEEPS(name, size) \
	_Static_assert(sizeof(struct name) == (size), #name " has another size")

KEEPS(jsl_addr, 18);
KEEPS(jsl_bytes, 16);
KEEPS(jsl_diagnostic, 32);
KEEPS(jsl_election_leader, 24);
KEEPS(jsl_election_message, 432);
KEEPS(jsl_election_record, 480);
KEEPS(jsl_election_vote, 24);
KEEPS(jsl_file, 24);
KEEPS(jsl_gossip_change, 616);
KEEPS(jsl_gossip_entry, 584);
KEEPS(jsl_gossip_message, 392);
KEEPS(jsl_limits, 36);
KEEPS(jsl_log, 24);
KEEPS(jsl_node_callbacks, 80);
KEEPS(jsl_node_peer, 32);
KEEPS(jsl_queue_id, 16);
KEEPS(jsl_queue_item, 80);
KEEPS(jsl_queue_leader_stats, 56);
KEEPS(jsl_queue_message, 280);
KEEPS(jsl_queue_node, 16);
KEEPS(jsl_queue_note, 56);
KEEPS(jsl_runner_jdk_opts, 16);

/* Structs that grow at their end: all that 0.1 has stays where it is. */
#define GROWS(name, size)                            \
	_Static_assert(JSL_SIZE_0_1(name) == (size), \
		       #name ": a field moved, or was added before the end")

GROWS(jsl_election_event, 72);
GROWS(jsl_election_update, 88);
GROWS(jsl_gossip_event, 80);
GROWS(jsl_gossip_update, 40);
GROWS(jsl_node_info, 80);
GROWS(jsl_node_stats, 488);
GROWS(jsl_queue_event, 160);
GROWS(jsl_queue_update, 112);
GROWS(jsl_result, 176);
GROWS(jsl_runner_stats, 160);
GROWS(jsl_spec, 96);
_Static_assert(JSL_NODE_CAUSES == 18, "the length of arrays in jsl_node_stats");
#endif
