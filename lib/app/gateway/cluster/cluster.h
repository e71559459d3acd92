/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CLUSTER_CLUSTER_H
#define JSL_GATEWAY_CLUSTER_CLUSTER_H

/*
 * The gateway's interface to the cluster. The gateway reaches other nodes only through
 * this table of functions, so that tests can replace the cluster.
 */

#include <stdbool.h>

#include <jsl/node.h>
#include <jsl/request.h>
#include <jsl/service.h>
#include <jsl/voters.h>

struct evbuffer;

/** The functions of a cluster; see jsl/node.h for the functions with these names. */
struct jsl_gateway_cluster {
	void *arg;
	int (*submit)(void *arg, const struct jsl_node_job_opts *opts,
		      struct jsl_queue_id *ret_job);
	void (*cancel)(void *arg, struct jsl_queue_id job);
	struct jsl_election_leader (*leader)(void *arg);
	size_t (*infos)(void *arg, struct jsl_node_info *infos, size_t max);
	bool (*ready)(void *arg);
	uint64_t (*app_hash)(void *arg);
	void (*metrics)(void *arg, struct evbuffer *out); /* adds metrics; may be NULL */
	size_t (*voters)(void *arg, uint64_t *ret_ids);
	uint64_t (*lease_ms)(void *arg); /* of struct jsl_node_stats */
	int (*set_app_meta)(void *arg, const void *meta, size_t len); /* may be NULL */
	int (*change)(void *arg, enum jsl_node_change change, uint64_t id,
		      const char *addr,
		      void (*done)(void *arg, enum jsl_node_change_end end),
		      void *done_arg);
	void (*ask)(void *arg, struct jsl_blob *data); /* jsl_service_ask() */
	int (*request)(void *arg, uint64_t to, struct jsl_blob *data, uint64_t timeout_ms,
		       void (*done)(void *arg, const struct jsl_node_reply *reply),
		       void *done_arg, uint64_t *ret_id);
	int (*request_stream)(void *arg, uint64_t to, struct jsl_blob *data,
			      struct jsl_stream *stream, uint64_t timeout_ms,
			      void (*done)(void *arg, const struct jsl_node_reply *reply),
			      void *done_arg, uint64_t *ret_id);
	void (*cancel_request)(void *arg, uint64_t id);
};

/** The cluster of @node, which is borrowed while the result is used. */
struct jsl_gateway_cluster jsl_gateway_cluster_node(struct jsl_node *node);

/** The *@ret_n nodes of @cluster (given), or NULL without memory. */
struct jsl_node_info *
jsl_gateway_cluster_members(const struct jsl_gateway_cluster *cluster, size_t *ret_n);

#endif
