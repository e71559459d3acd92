/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A whole cluster in one process: a normal peer and a normal gateway share one loop and
 * communicate over loopback. Their state is in a temporary directory; see dev_dir.h.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include <jsl/peer.h>

#include "app/gateway/dev.h"
#include "app/gateway/dev_dir.h"
#include "app/gateway/node.h"
#include "app/peer/java.h"
#include "app/peer/store.h"

#define PEER_ID	     1
#define GATEWAY_ID   2
#define DEFAULT_HTTP "127.0.0.1:8888"

struct dev {
	struct daemon daemon;
	struct daemon_node peer_node, gateway_owner;
	struct jsl_peer *peer;
	struct peer_store store;
	struct gateway_node gateway;
	struct jsl_conf *conf;
	struct dev_dir dir;
};

/* Stop the gateway first, while the peer still runs its programs. */
static void leave(struct daemon *d)
{
	struct dev *v = (struct dev *)d;

	gateway_node_leave(&v->gateway);
}

static void gateway_left(struct daemon_node *n)
{
	struct dev *v = (struct dev *)n->daemon;

	jsl_node_leave(jsl_peer_node(v->peer));
}

static int loopback(const char *text, struct jsl_addr *ret_addr)
{
	if (jsl_addr_parse(ret_addr, text) < 0 || !jsl_addr_is_loopback(ret_addr))
		return -1;
	return 0;
}

static int start_peer(struct dev *v, struct jsl_node_peer *ret_peer)
{
	struct jsl_conf_node self = {.id = PEER_ID, .vote = true};
	struct jsl_node_peer table = {.id = PEER_ID, .vote = true};
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";
	struct jsl_runner_opts runner;
	struct java_parts parts;
	struct jsl_node_opts node;

	(void)loopback("127.0.0.1:0", &self.addr);
	table.addr = self.addr;
	java_opts(v->conf, &parts, v->dir.path, &runner);
	daemon_node_opts(&v->peer_node, v->conf, &self, &node);
	node.data_dir = v->dir.path;
	node.peers = &table;
	node.n_peers = 1;
	if (peer_store_init(&v->store, &v->peer_node, v->conf, &node) < 0 ||
	    jsl_peer_new(&v->peer, &node, &runner, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(v->daemon.program, "%s", errmsg);
	peer_store_attach(&v->store, v->peer);
	table.addr = jsl_node_addr(jsl_peer_node(v->peer));
	*ret_peer = table;
	return 0;
}

static int start_gateway(struct dev *v, const struct jsl_node_peer *peer,
			 const struct jsl_addr *http)
{
	struct jsl_conf_node self = {.id = GATEWAY_ID, .http = *http, .page = true};
	int r;

	(void)loopback("127.0.0.1:0", &self.addr);
	v->gateway_owner.on_left = gateway_left;
	r = gateway_node_init(&v->gateway, &v->gateway_owner, v->conf, &self, peer, 1,
			      v->dir.path);
	if (r == 0) {
		char addr[JSL_ADDR_STR_MAX];
		struct jsl_addr bound = jsl_gateway_addr(v->gateway.gateway);

		printf("serving on http://%s\n", jsl_addr_str(&bound, addr));
		printf("the web page is at http://%s/\n", addr);
	}
	return r;
}

static int open_logs(struct dev *v, const struct options *o)
{
	const char *dir = o->log_dir != NULL ? o->log_dir : v->dir.path;

	if (daemon_node_init(&v->peer_node, &v->daemon, "peer-1", PEER_ID, dir, v->conf,
			     o->verbose) != 0)
		return 1;
	return daemon_node_init(&v->gateway_owner, &v->daemon, "gateway-2", GATEWAY_ID,
				dir, v->conf, o->verbose);
}

static int serve(struct dev *v, const struct options *o, const struct jsl_addr *http)
{
	struct jsl_node_peer peer;
	int r = 1;

	if (daemon_init(&v->daemon, v->daemon.program, leave) == 0 &&
	    open_logs(v, o) == 0 && start_peer(v, &peer) == 0 &&
	    start_gateway(v, &peer, http) == 0)
		r = daemon_run(&v->daemon);
	gateway_node_deinit(&v->gateway);
	jsl_peer_free(v->peer);
	peer_store_deinit(&v->store);
	daemon_node_deinit(&v->gateway_owner);
	daemon_node_deinit(&v->peer_node);
	daemon_deinit(&v->daemon);
	return r;
}

int dev_run(const struct program *p, const struct options *o)
{
	struct dev v = {.daemon = {.program = p->name}};
	struct jsl_addr http;
	int r = 1;

	if (loopback(o->http != NULL ? o->http : DEFAULT_HTTP, &http) < 0)
		return daemon_fail(
			p->name,
			"--http %s: must be a loopback address and port, as in "
			"127.0.0.1:8888",
			o->http);
	r = dev_dir_init(&v.dir);
	if (r < 0)
		return daemon_fail(p->name, "cannot make the directory %s: %s",
				   v.dir.path, strerror(-r));
	r = 1;
	v.conf = jsl_conf_new();
	if (v.conf == NULL)
		(void)daemon_fail(p->name, "out of memory");
	else
		r = serve(&v, o, &http);
	jsl_conf_free(v.conf);
	dev_dir_deinit(&v.dir);
	return r;
}
