/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CORE_GATEWAY_INT_H
#define JSL_GATEWAY_CORE_GATEWAY_INT_H

/* The state of a gateway, and the functions that its parts share. */

#include <jansson.h>
#include <openssl/evp.h>

#include "app/daemon/health.h"
#include "app/daemon/monitoring.h"
#include "app/gateway/cache/cache.h"
#include "app/gateway/cache/idempotency.h"
#include "app/gateway/gateway.h"
#include "app/gateway/invoke/invoker.h"
#include "app/gateway/routes.h"
#include "app/gateway/stats/counts.h"
#include "app/store/client/client.h"
#include "app/transfer/net.h"

#define JSL_GATEWAY__BOUNDS 12 /* of the histogram of durations */

/* The counters of statuses. The one after those of enum jsl_status is wrong_answer. */
#define JSL_GATEWAY__STATUSES (JSL_STATUS_CHECKER_ERROR + 2)

#define JSL_GATEWAY__BUSY "128 MiB of requests wait at this gateway"

/* Jobs that ended, for the metrics. */
struct jsl_gateway__ended {
	uint64_t jobs[JSL_GATEWAY__STATUSES]; /* by their status */
	/* Jobs that ran, by the time from their submission to their end. */
	uint64_t took[JSL_GATEWAY__BOUNDS + 1];
	uint64_t took_us; /* the sum */
};

#define JSL_GATEWAY__CHANGES_MAX 8
#define JSL_GATEWAY__CHANGE_MAX                                                         \
	300			    /* bytes of its line; a host's name has at most 253 \
				     */
#define JSL_GATEWAY__CLIENT_MAX 160 /* bytes that describe a client in the log */

/* A request to change the voters, until the cluster has answered. */
struct jsl_gateway__change {
	struct jsl_gateway *gateway; /* NULL: the entry is free */
	struct jsl_http_req *req;    /* NULL: the client has left */
	char line[JSL_GATEWAY__CHANGE_MAX], client[JSL_GATEWAY__CLIENT_MAX];
};

/* The argument of jsl_exchange_begin(). */
struct jsl_gateway__binding {
	struct jsl_gateway *gateway;
	const struct jsl_route *route;
};

struct jsl_gateway {
	struct event_base *base;
	struct jsl_log log;
	struct jsl_gateway_cluster cluster;
	struct jsl_http *http;
	struct jsl_ledger ledger;
	struct jsl_monitoring monitoring;
	struct jsl_health *health;
	bool change_voters;    /* allowed */
	struct jsl_page *page; /* NULL: it is not served */
	Store__Limits ceiling; /* the configured limits */
	uint64_t queue_wait_ms;
	bool invalidate_on_leader_change;
	EVP_MD_CTX *hash;
	struct jsl_cache cache;
	struct jsl_idempotency idempotency;
	struct jsl_map flights;		   /* those that a request may join */
	uint64_t n_flights;		   /* all */
	struct jsl_election_leader leader; /* the last known one */
	uint64_t app_hash;		   /* of the last known workers */
	uint64_t joined;		   /* requests that joined a flight */
	uint64_t replayed; /* requests answered by their Idempotency-Key */
	uint64_t jobs;	   /* submitted jobs */
	uint64_t full;	   /* jobs refused by a full queue, here or at the leader */
	struct jsl_gateway__ended ended;
	struct jsl_gateway__change changes[JSL_GATEWAY__CHANGES_MAX];
	uint64_t body_max, file_max;
	struct jsl_net net; /* for files */
	size_t n_uploads;
	json_t *jars; /* their file names */
	struct jsl_store_client *store_client;
	struct event *store_timer;
	struct jsl_invoker *invoker;
	struct jsl_list exchanges; /* of struct jsl_exchange */
	bool draining;
	char *functions_domain;	      /* owned; NULL: none */
	struct jsl_conf_list network; /* owned */
	struct jsl_counts counts;
	struct jsl_history *history;
	struct jsl_sampler *sampler; /* or NULL */
	uint8_t id_key[16];	     /* random; for the ids of calls */
	uint64_t id_counter;
	struct jsl_gateway__binding bindings[JSL_HTTP_ROUTES_MAX];
};

/** Make and free the store's client with its timer. Returns 0 or -ENOMEM. */
int jsl_gateway__store_init(struct jsl_gateway *g);
void jsl_gateway__store_deinit(struct jsl_gateway *g);

/**
 * As jsl_store_client_send(), for the client of @x. It adds the client's key and the
 * configured limits. For the kinds that need a new id, it writes one to x->id.
 */
struct jsl_store_rpc *jsl_gateway__send(struct jsl_exchange *x,
					const Store__RpcRequest *request, uint32_t wait_s,
					jsl_store_reply_fn fn, void *arg);

/** As jsl_store_client_send(), for the gateway itself, which is an administrator. */
struct jsl_store_rpc *jsl_gateway__ask(struct jsl_gateway *g,
				       const Store__RpcRequest *request,
				       jsl_store_reply_fn fn, void *arg);

/** The highest limits for the client of @req. 0: no bound but that of the field. */
Store__Limits jsl_gateway__bounds(const struct jsl_gateway *g,
				  const struct jsl_http_req *req);

/** The key of the client (borrowed). NULL: an administrator, or the key was just deleted.
 */
const Store__ApiKey *jsl_gateway__key(const struct jsl_gateway *g,
				      const struct jsl_http_req *req);

/** A jsl_http_key_fn; @arg: the gateway. */
int jsl_gateway__judge_key(void *arg, struct jsl_bytes bearer,
			   uint8_t ret_hash[JSL_HTTP_KEY_LEN]);

/** A jsl_http_has_key_fn; @arg: the gateway. */
bool jsl_gateway__has_key(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN]);

/** True if a part of @text has the form of a key's secret. */
bool jsl_gateway__has_secret(struct jsl_bytes text);

/** A jsl_http_bound_fn that logs the name of the key; @arg: the gateway. */
void jsl_gateway__on_bound(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN],
			   enum jsl_resource resource);

/** Empty the cache, and log @why. */
void jsl_gateway__clear_cache(struct jsl_gateway *g, const char *why);

/** The *@ret_n nodes of the cluster (given), or NULL without memory. */
struct jsl_node_info *jsl_gateway__infos(struct jsl_gateway *g, size_t *ret_n);

/** As jsl_worker_jdks_check(), for the nodes of the cluster. */
int jsl_gateway__check_jdk(struct jsl_gateway *g, const char *name, char *ret_text);

/** As jsl_worker_jdks_json(), for the nodes of the cluster. */
json_t *jsl_gateway__jdks(struct jsl_gateway *g);

/** The handler of GET /cluster-info; @arg: the gateway. */
void jsl_gateway__on_info(void *arg, struct jsl_http_req *req);

/** The handler of GET and POST /voters; @arg: the gateway. */
void jsl_gateway__on_voters(void *arg, struct jsl_http_req *req);

/** Count and log the end of a job from any route. @code is its HTTP status. */
void jsl_gateway__job_ended(struct jsl_gateway *g, const struct jsl_outcome *o, int code);

/** The handler of GET /metrics; @arg: the gateway. */
void jsl_gateway__on_metrics(void *arg, struct jsl_http_req *req);

/** The gateway's part of GET /metrics; @arg: the gateway. */
void jsl_gateway__metrics(void *arg, struct evbuffer *out);

#endif
