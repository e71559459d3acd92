/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_GATEWAY_H
#define JSL_GATEWAY_GATEWAY_H

/*
 * The gateway: an HTTP server that runs programs in a cluster. POST /compileandrun
 * becomes a job. Identical requests in flight share one job, and outcomes of programs are
 * cached. GET /cluster-info shows the cluster. Stored jobs, functions and keys
 * live at the leader, which the gateway asks. The gateway uses the cluster only through
 * struct jsl_gateway_cluster, so that tests can replace it.
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/job.h>
#include <jsl/log.h>

#include "app/daemon/conf.h"
#include "app/daemon/logfile.h"
#include "app/gateway/cluster/cluster.h"

struct event_base;
struct jsl_gateway;

struct jsl_gateway_opts {
	struct event_base *base; /* borrowed; outlives the gateway */
	struct jsl_log log;
	struct jsl_logfile *logfile; /* borrowed, for /logs/…; NULL: none */
	struct jsl_gateway_cluster cluster;
	struct jsl_addr http;
	int listener;	  /* see struct jsl_http_opts */
	uint64_t hold_ms; /* for which calls wait for the first catalog; 0: they do not */
	const char *token_file; /* copied; NULL: no token is required */
	bool change_voters;	/* clients may do so */
	uint64_t machine;	/* the id of the peer beside it; 0: there is none */
	const char *tls_cert, *tls_key; /* paths (copied) for HTTPS; NULL: HTTP */
	struct jsl_limits limits;	/* upper bounds for the limits of a request */
	uint32_t stack_mb;		/* likewise */
	struct jsl_conf_list classpath; /* copied; for GET /about */
	struct jsl_application_conf applications;
	size_t head_max;
	uint64_t body_max;
	uint32_t max_body_mb; /* the most that a function can allow */
	uint64_t file_max;    /* bytes of a stored file */
	uint64_t queue_wait_ms;
	uint64_t leaderless_ms; /* functions are served for this long without a leader */
	uint64_t request_ms;
	uint32_t connections, streams;
	uint64_t cache_bytes;
	bool invalidate_on_leader_change;
	bool samples; /* fill the history; tests that script the leader do not */
	bool page;    /* serve the web page */
	const char *codemirror_dir;	/* copied; NULL: the default of the build */
	struct jsl_conf_list origins;	/* copied; see struct jsl_http_opts */
	struct jsl_conf_list proxies;	/* copied: the trusted ones */
	struct jsl_conf_list forwarded; /* copied: the headers that they set */
	bool certificates_need_hosting;
	const char *name;	      /* copied: its address as "NAME:PORT", or NULL */
	const char *functions_domain; /* copied; NULL: functions have no hosts */
	struct jsl_conf_list
		network; /* copied; the destinations that functions may list */
};

#define JSL_GATEWAY_OPTS_INIT                        \
	{                                            \
		.listener = -1,                      \
		.limits = JSL_LIMITS_INIT,           \
		.head_max = 16u << 10,               \
		.body_max = 4u << 20,                \
		.max_body_mb = 10240,                \
		.file_max = 256u << 20,              \
		.queue_wait_ms = 60000,              \
		.leaderless_ms = 86400000,           \
		.request_ms = 30000,                 \
		.connections = 1000,                 \
		.streams = 4096,                     \
		.stack_mb = 1,                       \
		.cache_bytes = 64u << 20,            \
		.invalidate_on_leader_change = true, \
		.samples = true,                     \
		.page = true,                        \
	}

/** Set the options of the gateway @self from the configuration. */
void jsl_gateway_opts_conf(struct jsl_gateway_opts *opts, const struct jsl_conf *conf,
			   const struct jsl_conf_node *self);

/**
 * Make a gateway (given) and listen.
 *
 * Returns 0; -errno with a line in @errmsg; -EINVAL; -ENOMEM.
 */
int jsl_gateway_new(struct jsl_gateway **ret_g, const struct jsl_gateway_opts *opts,
		    char *errmsg, size_t errmsg_size);

/** Close the connections and cancel their jobs. Free the gateway before its node. NULL is
 * fine. */
void jsl_gateway_free(struct jsl_gateway *g);

/**
 * Finish the requests in progress, then call @fn once from the loop; see
 * jsl_http_drain(). The caller limits the time and frees the gateway.
 */
void jsl_gateway_drain(struct jsl_gateway *g, void (*fn)(void *arg), void *arg);

/** Replace the egress allowlist with @network (copied). Returns 0 or -ENOMEM. */
int jsl_gateway_set_network(struct jsl_gateway *g, const struct jsl_conf_list *network);

/** Read the tokens and the certificate again; see jsl_http_reload(). */
int jsl_gateway_reload(struct jsl_gateway *g, char *errmsg, size_t errmsg_size);

/** The address of the server, with the actual port if the options had port 0. */
struct jsl_addr jsl_gateway_addr(const struct jsl_gateway *g);

/**
 * The leader or a member has changed: empty the cache if necessary. Call this from the
 * node's callbacks for the leader and for members.
 */
void jsl_gateway_changed(struct jsl_gateway *g);

/** Takes an event of the node's option on_service. */
void jsl_gateway_service(struct jsl_gateway *g, const struct jsl_service_event *event);

#endif
