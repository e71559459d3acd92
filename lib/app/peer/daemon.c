/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The daemon of jsl-peer: a peer, and its logs, metrics and health over HTTP.
 */

#include <stdio.h>
#include <stdlib.h>

#include <jsl/peer.h>

#include "app/daemon/daemon.h"
#include "app/peer/java.h"
#include "app/peer/daemon.h"
#include "app/peer/store.h"
#include "app/daemon/monitoring.h"
#include "app/daemon/health.h"
#include "app/http/http.h"
#include "app/daemon/metrics.h"

struct status {
	struct daemon_node *node;
	struct jsl_peer *peer;
	struct jsl_monitoring monitoring;
	const struct jsl_store *store;
	struct jsl_health *health;
	struct jsl_http *http;
};

static bool ready(void *arg)
{
	struct status *s = arg;

	return jsl_node_ready(jsl_peer_node(s->peer));
}

static void metrics(void *arg, struct evbuffer *out)
{
	struct status *s = arg;
	struct jsl_node *node = jsl_peer_node(s->peer);
	struct jsl_node_stats node_stats;
	struct jsl_runner_stats runner_stats;
	struct jsl_http_stats http_stats;

	jsl_node_stats(node, &node_stats);
	jsl_runner_stats(jsl_peer_runner(s->peer), &runner_stats);
	jsl_http_stats(s->http, &http_stats);
	jsl_metrics_election(out, jsl_node_role(node), jsl_node_leader(node),
			     jsl_node_ready(node));
	jsl_metrics_node(out, &node_stats);
	jsl_metrics_runner(out, &runner_stats);
	jsl_metrics_store(out, s->store, jsl_node_role(node));
	jsl_metrics_health(out, s->health);
	jsl_metrics_http(out, &http_stats);
}

/* If the file of tokens cannot be used, the peer keeps its old tokens. */
static void reload(struct daemon_node *n)
{
	struct status *s = n->arg;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";

	if (s->http != NULL && jsl_http_reload(s->http, errmsg, sizeof(errmsg)) < 0)
		daemon_log(n, JSL_LOG_ERROR, errmsg);
}

static int listen_http(struct status *s, const struct jsl_conf *conf,
		       const struct jsl_conf_node *self)
{
	struct jsl_http_route routes[JSL_MONITORING_ROUTES];
	struct jsl_http_opts opts = JSL_HTTP_OPTS_INIT;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";

	jsl_monitoring_routes(&s->monitoring, routes);
	opts.base = s->node->daemon->base;
	opts.log = s->node->log;
	opts.addr = self->http;
	opts.routes = routes;
	opts.n_routes = JSL_MONITORING_ROUTES;
	opts.token_file = self->token_file;
	opts.read_tokens = jsl_conf_http_tokens;
	opts.request_ms = conf->gateway.request_ms;
	if (jsl_http_new(&s->http, &opts, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(s->node->daemon->program, "%s", errmsg);
	return 0;
}

static void status_free(struct status *s)
{
	if (s == NULL)
		return;
	jsl_http_free(s->http);
	jsl_health_free(s->health);
	free(s);
}

static int status_new(struct status **ret_s, struct daemon_node *n,
		      const struct peer_store *store, const struct jsl_conf *conf,
		      const struct jsl_conf_node *self)
{
	struct status *s = calloc(1, sizeof(*s));

	if (s != NULL)
		s->health = jsl_health_new(
			n->daemon->base,
			jsl_health_source_node(jsl_peer_node(store->peer)));
	if (s == NULL || s->health == NULL) {
		status_free(s);
		return daemon_fail(n->daemon->program, "out of memory");
	}
	s->node = n;
	s->peer = store->peer;
	s->store = store->store;
	n->node = jsl_peer_node(s->peer);
	n->arg = s;
	n->on_reload = reload;
	s->monitoring = (struct jsl_monitoring){
		.logfile = n->logfile, .arg = s, .ready = ready, .metrics = metrics};
	if (listen_http(s, conf, self) != 0) {
		status_free(s);
		return 1;
	}
	*ret_s = s;
	return 0;
}

struct peer_daemon {
	struct daemon daemon;
	struct daemon_node node;
	struct peer_store store;
	struct jsl_peer *peer;
};

static void leave(struct daemon *d)
{
	jsl_node_leave(jsl_peer_node(((struct peer_daemon *)d)->peer));
}

static int start_peer(struct peer_daemon *p, const struct options *o,
		      const struct jsl_conf *conf, struct jsl_node_opts *node)
{
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";
	int r = peer_store_init(&p->store, &p->node, conf, node);
	struct jsl_runner_opts runner;
	struct java_parts parts;

	p->store.journal.accept_loss = o->accept_loss;
	node->new_voters = o->new_voters;
	java_opts(conf, &parts, node->data_dir, &runner);
	if (r < 0 || node->peers == NULL ||
	    jsl_peer_new(&p->peer, node, &runner, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(p->daemon.program, "%s", errmsg);
	peer_store_attach(&p->store, p->peer);
	return 0;
}

static int serve(struct peer_daemon *p, const struct options *o,
		 const struct jsl_conf *conf, const struct jsl_conf_node *self,
		 const struct join *join)
{
	struct jsl_node_opts node;
	struct daemon_paths paths;
	struct status *status = NULL;
	char name[32];
	int r = 1;

	snprintf(name, sizeof(name), "peer-%llu", (unsigned long long)self->id);
	if (daemon_paths(&paths, p->daemon.program, o) != 0 ||
	    daemon_node_init(&p->node, &p->daemon, name, self->id, paths.log, conf,
			     o->verbose) != 0)
		return 1;
	daemon_node_opts(&p->node, conf, self, &node);
	node.data_dir = paths.data;
	node.join = join->addrs;
	node.n_join = join->n_addrs;
	node.join_names = join->names;
	node.peers = daemon_peers(conf, &node.n_peers);
	if (start_peer(p, o, conf, &node) == 0 &&
	    status_new(&status, &p->node, &p->store, conf, self) == 0)
		r = daemon_run(&p->daemon);
	status_free(status);
	jsl_peer_free(p->peer);
	peer_store_deinit(&p->store);
	free((void *)node.peers);
	daemon_node_deinit(&p->node);
	return r;
}

int peer_run(const char *program, const struct options *o, const struct jsl_conf *conf,
	     const struct join *join)
{
	char errmsg[JSL_CONF_ERRMSG_MAX];
	const struct jsl_conf_node *self;
	struct peer_daemon p = {0};
	int r = 1;

	if (jsl_conf_pick(conf, false, o->id, &self, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(program, "%s", errmsg);
	if (daemon_init(&p.daemon, program, leave) == 0 &&
	    daemon_secrets(&p.daemon, conf->cluster.secret_file) == 0)
		r = serve(&p, o, conf, self, join);
	daemon_deinit(&p.daemon);
	return r;
}
