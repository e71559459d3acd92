/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The daemon of jsl-peer: a peer, and its logs, metrics and health over HTTP.
 */

#include <errno.h>

#include "app/daemon/health.h"
#include "app/daemon/metrics.h"
#include "app/daemon/monitoring.h"
#include "app/http/http.h"
#include "app/peer/daemon.h"
#include "app/peer/machines/port.h"
#include "app/peer/store.h"

struct peer_daemon {
	struct daemon daemon;
	struct daemon_node node;
	struct peer_store store;
	struct jsl_monitoring monitoring;
	struct jsl_health *health;
	struct jsl_http *http;
	struct enroll_port *port;
};

static bool ready(void *arg)
{
	struct peer_daemon *p = arg;

	return jsl_node_ready(p->node.node);
}

static void metrics(void *arg, struct evbuffer *out)
{
	struct peer_daemon *p = arg;
	struct jsl_node *node = p->node.node;
	struct jsl_node_stats node_stats;
	struct jsl_runner_stats runner_stats;
	struct jsl_http_stats http_stats;

	jsl_node_stats(node, &node_stats);
	jsl_runner_stats(jsl_peer_runner(p->store.peer), &runner_stats);
	jsl_http_stats(p->http, &http_stats);
	jsl_metrics_election(out, jsl_node_role(node), jsl_node_leader(node),
			     jsl_node_ready(node));
	jsl_metrics_node(out, &node_stats);
	if (p->node.self->worker)
		jsl_metrics_runner(out, &runner_stats);
	host_metrics(p->store.host, out);
	jsl_metrics_store(out, p->store.store, jsl_node_role(node));
	peer_files_metrics(p->store.files, out);
	jsl_metrics_health(out, p->health);
	jsl_metrics_http(out, &http_stats);
}

/* If the file of tokens cannot be used, the peer keeps its old tokens. */
static void reload(struct daemon_node *n)
{
	struct peer_daemon *p = (struct peer_daemon *)n->daemon;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";

	if (jsl_http_reload(p->http, errmsg, sizeof(errmsg)) < 0)
		daemon_log(n, JSL_LOG_ERROR, errmsg);
	enroll_port_reload(p->port);
}

static int set_network(struct daemon_node *n, const struct jsl_conf_list *network)
{
	struct peer_daemon *p = (struct peer_daemon *)n->daemon;

	return jsl_runner_set_network(jsl_peer_runner(p->store.peer),
				      (const char *const *)network->items, network->n);
}

static int listen_http(struct peer_daemon *p)
{
	struct jsl_http_route routes[JSL_MONITORING_ROUTES];
	struct jsl_http_opts opts = JSL_HTTP_OPTS_INIT;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";
	int r;

	p->monitoring = (struct jsl_monitoring){
		.logfile = p->node.logfile, .arg = p, .ready = ready, .metrics = metrics};
	jsl_monitoring_routes(&p->monitoring, routes);
	opts.base = p->daemon.base;
	opts.log = p->node.log;
	opts.addr = p->node.self->http;
	opts.routes = routes;
	opts.n_routes = JSL_MONITORING_ROUTES;
	opts.token_file = p->node.self->token_file;
	opts.read_tokens = jsl_conf_http_tokens;
	opts.head_max = (size_t)p->daemon.conf->gateway.header_kb << 10;
	opts.request_ms = p->daemon.conf->gateway.request_ms;
	r = jsl_http_new(&p->http, &opts, errmsg, sizeof(errmsg));
	if (r < 0)
		return daemon_fail_start(p->daemon.program, r, "%s", errmsg);
	daemon_announce(&p->node, jsl_http_addr(p->http));
	return 0;
}

static void leave(struct daemon *d)
{
	peer_store_leave(&((struct peer_daemon *)d)->store);
}

static int start(struct peer_daemon *p, const struct join *join)
{
	struct jsl_health_source source;
	struct jsl_node_opts node;
	int r = daemon_init_configured(&p->daemon, &p->node, false);

	if (r != 0)
		return r;
	daemon_node_opts(&p->node, &node);
	if (join->n_addrs > 0) {
		node.join = join->addrs;
		node.n_join = join->n_addrs;
		node.join_names = join->names;
	}
	node.new_voters = p->daemon.options->new_voters;
	node.no_slots = !p->node.self->worker;
	r = peer_store_init(&p->store, &p->node, &node);
	if (r != 0)
		return r;
	source = jsl_health_source_node(p->node.node);
	source.files = jsl_store_known_file_health(p->store.store);
	source.catalog = jsl_store_catalog(p->store.store);
	daemon_remember_members(&p->node, jsl_store_catalog(p->store.store));
	p->health = jsl_health_new(p->daemon.base, source);
	p->port = enroll_port_new(&p->node, p->store.store);
	if (p->health == NULL || p->port == NULL)
		return daemon_fail_start(p->daemon.program, -ENOMEM, "out of memory");
	p->node.on_reload = reload;
	p->node.set_network = set_network;
	return listen_http(p);
}

int peer_run(const char *program, const struct options *o, const struct jsl_conf *conf,
	     const struct join *join)
{
	struct peer_daemon p = {
		.daemon = {.program = program,
			   .options = o,
			   .conf = conf,
			   .leave = leave},
	};
	int r = start(&p, join);

	if (r == 0)
		r = daemon_run(&p.daemon);
	jsl_http_free(p.http);
	jsl_health_free(p.health);
	enroll_port_free(p.port);
	peer_store_deinit(&p.store);
	daemon_deinit(&p.daemon);
	return r;
}
