/* SPDX-License-Identifier: BSD-2-Clause */
/* The gateway's interface to the cluster; see cluster.h. */

#include "config.h"

#include <stdlib.h>

#include "app/daemon/health.h"
#include "app/daemon/metrics.h"
#include "app/gateway/cluster/cluster.h"

struct jsl_node_info *
jsl_gateway_cluster_members(const struct jsl_gateway_cluster *cluster, size_t *ret_n)
{
	size_t n = cluster->infos(cluster->arg, NULL, 0);
	struct jsl_node_info *infos = calloc(n + 1, sizeof(*infos));

	*ret_n = infos != NULL ? cluster->infos(cluster->arg, infos, n) : 0;
	return infos;
}

/* ---- the cluster of a node: each function calls the one in jsl/node.h ---- */

static int node_submit(void *arg, const struct jsl_node_job_opts *opts,
		       struct jsl_queue_id *ret_job)
{
	return jsl_node_submit(arg, opts, ret_job);
}

static void node_cancel(void *arg, struct jsl_queue_id job)
{
	jsl_node_cancel(arg, job);
}

static bool node_ready(void *arg)
{
	return jsl_node_ready(arg);
}

static uint64_t node_app_hash(void *arg)
{
	return jsl_node_app_hash(arg);
}

static int node_change(void *arg, enum jsl_node_change change, uint64_t id,
		       const char *addr,
		       void (*done)(void *arg, enum jsl_node_change_end end),
		       void *done_arg)
{
	return jsl_node_change(arg, change, id, addr, done, done_arg);
}

/* Without a link, the store's client repeats the RPC to the next leader. */
static void node_ask(void *arg, struct jsl_blob *data)
{
	(void)jsl_service_ask(arg, data);
}

static int node_request(void *arg, uint64_t to, struct jsl_blob *data,
			uint64_t timeout_ms,
			void (*done)(void *arg, const struct jsl_node_reply *reply),
			void *done_arg, uint64_t *ret_id)
{
	return jsl_node_request(arg, to, data, timeout_ms, done, done_arg, ret_id);
}

static int node_request_stream(void *arg, uint64_t to, struct jsl_blob *data,
			       struct jsl_stream *stream, uint64_t timeout_ms,
			       void (*done)(void *arg,
					    const struct jsl_node_reply *reply),
			       void *done_arg, uint64_t *ret_id)
{
	return jsl_node_request_stream(arg, to, data, stream, timeout_ms, done, done_arg,
				       ret_id);
}

static void node_cancel_request(void *arg, uint64_t id)
{
	jsl_node_cancel_request(arg, id);
}

static void node_metrics(void *arg, struct evbuffer *out)
{
	struct jsl_node_stats stats;

	jsl_node_stats(arg, &stats);
	jsl_metrics_election(out, jsl_node_role(arg), jsl_node_leader(arg),
			     jsl_node_ready(arg));
	jsl_metrics_node(out, &stats);
}

struct jsl_gateway_cluster jsl_gateway_cluster_node(struct jsl_node *node)
{
	struct jsl_health_source source = jsl_health_source_node(node);

	return (struct jsl_gateway_cluster){
		.arg = node,
		.submit = node_submit,
		.cancel = node_cancel,
		.leader = source.leader,
		.infos = source.infos,
		.ready = node_ready,
		.app_hash = node_app_hash,
		.metrics = node_metrics,
		.voters = source.voters,
		.lease_ms = source.lease_ms,
		.set_app_meta = source.set_app_meta,
		.change = node_change,
		.ask = node_ask,
		.request = node_request,
		.request_stream = node_request_stream,
		.cancel_request = node_cancel_request,
	};
}
