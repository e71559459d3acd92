/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The gateway of a process; see node.h.
 */

#include <stdlib.h>
#include <string.h>

#include <event2/event.h>

#include <jsl/stream.h>
#include <inttypes.h>
#include <sys/resource.h>

#include "app/daemon/notify.h"
#include "app/functions/model/message.h"
#include "app/gateway/gateway.h"
#include "app/gateway/invoke/invoker.h"
#include "app/gateway/invoke/services.h"
#include "app/gateway/node.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"

#define STOP_POLL_US	  10000
#define OTHER_DESCRIPTORS 256 /* for links, files and lingering connections */

static void changed(struct daemon_node *owner)
{
	struct gateway_node *n = owner->arg;

	if (n->gateway != NULL)
		jsl_gateway_changed(n->gateway);
}

static void on_service(void *arg, const struct jsl_service_event *event)
{
	struct gateway_node *n = arg;

	if (n->gateway != NULL)
		jsl_gateway_service(n->gateway, event);
}

/* W22. A failed reply cancels both streams, which closes the connection. */
static void accept_service(struct gateway_node *n, const struct jsl_node_request *request)
{
	const struct jsl_gossip_entry *worker =
		jsl_node_member(n->node, request->from.id);
	struct jsl_addr from = worker != NULL ? worker->addr : (struct jsl_addr){0};
	struct jsl_stream *output = NULL;
	const char *refusal = jsl_services_accept(n->gateway, request, from, &output);
	struct jsl_blob *data =
		refusal != NULL ? jsl_blob_new(refusal, strlen(refusal)) : NULL;

	(void)jsl_node_reply_stream(n->node, request->id, data, output);
	jsl_stream_unref(output);
	jsl_blob_unref(data);
}

/* Without a reverse proxy on this machine, its port 80 belongs to something else. */
static bool is_entry(const struct jsl_conf_node *self)
{
	for (size_t i = 0; i < self->proxies.n; i++)
		if (strncmp(self->proxies.items[i], "127.", strlen("127.")) == 0)
			return true;
	return false;
}

/* The gateway's own request is for a challenge that its proxy has already denied. */
static void on_request(void *arg, const struct jsl_node_request *request)
{
	struct gateway_node *n = arg;
	const struct jsl_conf_node *self = n->owner->self;

	if (jsl_message_kind(request->data) != JSL_MESSAGE_CHALLENGE)
		accept_service(n, request);
	else if (is_entry(self) && request->from.id != self->id &&
		 !jsl_machine_is_removed(jsl_gateway__machine(n->gateway)))
		jsl_challenge_fetch(&n->fetcher, request);
	else
		(void)jsl_node_reply(n->node, request->id, NULL);
}

/* Tokens or a certificate that cannot be used leave the old ones in their place. */
static void reload(struct daemon_node *owner)
{
	struct gateway_node *n = owner->arg;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";

	if (n->gateway != NULL &&
	    jsl_gateway_reload(n->gateway, errmsg, sizeof(errmsg)) < 0)
		daemon_log(owner, JSL_LOG_ERROR, errmsg);
}

static int set_network(struct daemon_node *owner, const struct jsl_conf_list *network)
{
	struct gateway_node *n = owner->arg;

	return n->gateway != NULL ? jsl_gateway_set_network(n->gateway, network) : 0;
}

static int fail(struct gateway_node *n, int err, const char *errmsg)
{
	return daemon_fail_start(n->owner->daemon->program, err, "%s", errmsg);
}

/*
 * Streams must not use up the descriptors that other requests need. They still get a
 * quarter of a limit that is too low even for the connections.
 */
static void fit_streams(struct jsl_gateway_opts *opts)
{
	uint64_t others = (uint64_t)opts->connections + OTHER_DESCRIPTORS, most;
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) < 0)
		return;
	most = jsl_max(limit.rlim_cur - jsl_min(limit.rlim_cur, others),
		       limit.rlim_cur / 4);
	if (opts->streams <= most)
		return;
	jsl_log_write(&opts->log, JSL_LOG_WARN, "gateway",
		      "the limit of %" PRIu64 " open files allows only %" PRIu64
		      " of %" PRIu32 " streams: raise it to %" PRIu64
		      " (LimitNOFILE= or ulimit -n), or lower streams in gateway-limits",
		      (uint64_t)limit.rlim_cur, most, opts->streams,
		      others + opts->streams);
	opts->streams = (uint32_t)most;
}

static void store_listener(struct gateway_node *n)
{
	const char *manager = getenv("NOTIFY_SOCKET");
	int r;

	if (manager == NULL || *manager == '\0' || n->owner->daemon->options->dev)
		return;
	r = jsl_notify_store_listener(manager, jsl_http_listener(n->gateway->http));
	n->is_managed = r == 0;
	if (r < 0)
		jsl_log_write(&n->owner->log, JSL_LOG_WARN, "gateway",
			      "cannot pass the listening socket to systemd (%s), so the "
			      "next restart will refuse connections",
			      strerror(-r));
}

static int listen_http(struct gateway_node *n)
{
	struct jsl_gateway_opts opts = JSL_GATEWAY_OPTS_INIT;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";
	jsl_autoclose int listener = jsl_notify_stored_listener();
	int r;

	jsl_gateway_opts_conf(&opts, n->owner->daemon->conf, n->owner->self);
	opts.base = n->owner->daemon->base;
	opts.log = n->owner->log;
	opts.logfile = n->owner->logfile;
	opts.cluster = jsl_gateway_cluster_node(n->node);
	opts.listener = listener;
	fit_streams(&opts);
	r = jsl_gateway_new(&n->gateway, &opts, errmsg, sizeof(errmsg));
	if (r < 0)
		return fail(n, r, errmsg);
	store_listener(n);
	daemon_remember_members(n->owner,
				jsl_store_client_catalog(n->gateway->store_client));
	daemon_announce(n->owner, jsl_gateway_addr(n->gateway));
	return 0;
}

int gateway_node_init(struct gateway_node *n, struct daemon_node *owner,
		      struct jsl_node_opts *opts)
{
	char errmsg[JSL_CONF_ERRMSG_MAX];
	int r;

	*n = (struct gateway_node){.owner = owner};
	owner->arg = n;
	owner->on_change = changed;
	owner->on_reload = reload;
	owner->set_network = set_network;
	opts->on_service = on_service;
	opts->service_arg = n;
	opts->features |= JSL_FEATURE_SERVICES;
	if (is_entry(owner->self))
		opts->features |= JSL_FEATURE_CHALLENGES;
	opts->on_request = on_request;
	opts->request_arg = n;
	r = jsl_node_new(&n->node, opts, errmsg, sizeof(errmsg));
	if (r < 0)
		return fail(n, r, errmsg);
	owner->node = n->node;
	jsl_challenge_fetcher_init(&n->fetcher, owner->daemon->base, n->node);
	return listen_http(n);
}

void gateway_node_deinit(struct gateway_node *n)
{
	if (n->stop_timer != NULL)
		event_free(n->stop_timer);
	jsl_gateway_free(n->gateway);
	n->gateway = NULL;
	jsl_challenge_fetcher_deinit(&n->fetcher);
	jsl_node_free(n->node);
}

/* ---- the stop (W27) ---- */

static void renew_deadline(struct gateway_node *n)
{
	n->deadline_us = jsl_now_us() + n->owner->daemon->conf->queue.drain_ms * 1000;
}

static void next_stage(void *arg)
{
	struct gateway_node *n = arg;

	switch (n->stage) {
	case GATEWAY_SERVING: n->stage = GATEWAY_DRAINING; break;
	case GATEWAY_DRAINING:
		n->stage = GATEWAY_CLOSED;
		jsl_http_close(n->gateway->http);
		break;
	case GATEWAY_CLOSED: n->stage = GATEWAY_FLUSHING; return;
	default: return;
	}
	renew_deadline(n);
	jsl_gateway_drain(n->gateway, next_stage, n);
}

static void check_stop(evutil_socket_t fd, short what, void *arg)
{
	struct gateway_node *n = arg;
	uint64_t now_us = jsl_now_us();
	bool is_late;

	(void)fd;
	(void)what;
	if (now_us < n->starts_until_us && jsl_invoker_awaits_start(n->gateway->invoker))
		renew_deadline(n);
	is_late = now_us >= n->deadline_us;
	if (n->stage == GATEWAY_FLUSHING && (is_late || jsl_node_streams(n->node) == 0)) {
		event_del(n->stop_timer);
		jsl_node_leave(n->node);
	} else if (is_late) {
		next_stage(n);
	}
}

/* An upgrade restarts the gateway right after the peer, when calls wait for starts. */
void gateway_node_leave(struct gateway_node *n)
{
	const struct timeval interval = {.tv_usec = STOP_POLL_US};

	if (n->is_managed)
		n->starts_until_us = jsl_now_us() + n->gateway->queue_wait_ms * 1000;
	n->stop_timer = event_new(n->owner->daemon->base, -1, EV_PERSIST, check_stop, n);
	if (n->stop_timer != NULL && event_add(n->stop_timer, &interval) == 0)
		next_stage(n);
	else
		jsl_node_leave(n->node);
}
