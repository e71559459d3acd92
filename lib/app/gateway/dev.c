/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A whole cluster in one process: a normal peer and a normal gateway share one loop and
 * communicate over loopback. Their state is in a temporary directory (dev_dir.h), or in
 * the directory of --data-dir (dev_data.h).
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <event2/util.h>

#include "app/gateway/dev.h"
#include "app/gateway/dev_data.h"
#include "app/gateway/dev_dir.h"
#include "app/gateway/gateway.h"
#include "app/gateway/node.h"
#include "app/peer/store.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "spec/destination.h"

#define PEER_ID	     1
#define GATEWAY_ID   2
#define DEFAULT_HTTP "127.0.0.1:8888"
#define PORTS_TRIED  100 /* after one that is taken */

/* --set can override these. */
static const char *const defaults[] = {
	"gateway.functions-domain=fn.localhost", "functions.allow-native=yes",
	"jobs.file-mb=1024", /* as functions.max-archive-mb */
};

/* Settings that begin like this would contradict the nodes that --dev creates. */
static const char *const fixed[] = {
	"peer.", "gateway.address=", "gateway.listen=", "gateway.http=", "gateway.tls-",
};

struct dev {
	struct daemon daemon;
	struct jsl_conf_node peer_conf, gateway_conf;
	struct daemon_node peer_node, gateway_owner;
	struct peer_store store;
	struct gateway_node gateway;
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

	peer_store_leave(&v->store);
}

/* The options of a node in a cluster whose only voter is @peer. */
static void node_opts(struct daemon_node *n, const struct jsl_node_peer *peer,
		      struct jsl_node_opts *ret_opts)
{
	daemon_node_opts(n, ret_opts);
	ret_opts->peers = peer;
	ret_opts->n_peers = 1;
}

/* Returns 0 if the gateway could listen on the address @text, or -errno. */
static int try_address(const char *text)
{
	struct sockaddr_storage ss;
	jsl_autoclose int fd = -1;
	int len = sizeof(ss);

	if (evutil_parse_sockaddr_port(text, (struct sockaddr *)&ss, &len) < 0)
		return -EINVAL;
	fd = socket(ss.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0 || evutil_make_listen_socket_reuseable(fd) < 0 ||
	    bind(fd, (struct sockaddr *)&ss, (socklen_t)len) < 0)
		return -errno;
	return 0;
}

static void print_option(const char *name, const char *value)
{
	fprintf(stderr, " %s '", name);
	for (; *value != '\0'; value++)
		if (*value == '\'')
			fputs("'\\''", stderr);
		else
			fputc(*value, stderr);
	fputc('\'', stderr);
}

/* Prints a command that serves at @http, with the data and the settings of @o. */
static void print_command(const struct options *o, const char *http)
{
	fprintf(stderr, "    jsl-gateway --dev --http %s", http);
	if (o->data_dir != NULL)
		print_option("--data-dir", o->data_dir);
	for (size_t i = 0; i < o->network.n; i++)
		print_option("--network", o->network.items[i]);
	for (size_t i = 0; i < o->set.n; i++)
		print_option("--set", o->set.items[i]);
	fprintf(stderr, "%s\n", o->loopback ? " --loopback" : "");
}

/*
 * If @http is taken, name the next free port. The gateway does not move there by itself:
 * clients would reach the other gateway, which may be the installed service, unnoticed.
 */
static void suggest_port(const struct options *o, struct jsl_addr http)
{
	char text[JSL_ADDR_STR_MAX];
	int r = try_address(jsl_addr_str(&http, text));

	if (r != -EADDRINUSE)
		return;
	for (int i = 0; i < PORTS_TRIED && r == -EADDRINUSE && http.port < UINT16_MAX;
	     i++) {
		http.port++;
		r = try_address(jsl_addr_str(&http, text));
	}
	if (r < 0)
		return;
	fprintf(stderr, "The service jsl-gateway or another --dev may have this port. "
			"To run beside it:\n");
	print_command(o, text);
	fprintf(stderr, "and for jsl-client:\n    export JSL_GATEWAY=http://%s\n", text);
}

static int start_nodes(struct dev *v)
{
	struct jsl_node_peer peer = {
		.id = PEER_ID, .addr = v->peer_conf.addr, .vote = true};
	char text[JSL_ADDR_STR_MAX];
	struct jsl_node_opts opts;
	struct jsl_addr http;

	node_opts(&v->peer_node, &peer, &opts);
	if (peer_store_init(&v->store, &v->peer_node, &opts) != 0)
		return 1;
	peer.addr = jsl_node_addr(v->peer_node.node);
	node_opts(&v->gateway_owner, &peer, &opts);
	v->gateway_owner.on_left = gateway_left;
	if (gateway_node_init(&v->gateway, &v->gateway_owner, &opts) != 0) {
		suggest_port(v->daemon.options, v->gateway_conf.http);
		return 1;
	}
	http = jsl_gateway_addr(v->gateway.gateway);
	printf("serving on http://%s\n", jsl_addr_str(&http, text));
	printf("the web page is at http://%s/\n", text);
	if (v->daemon.options->data_dir == NULL)
		puts("all data is deleted at exit; use --data-dir DIR to keep it");
	if (v->daemon.options->data_dir == NULL && v->daemon.conf->volumes.dir == NULL)
		puts("volumes are temporary too");
	return 0;
}

static int serve(struct dev *v, const char *logs, struct jsl_addr http)
{
	struct daemon *d = &v->daemon;
	int r = 1;

	(void)jsl_addr_parse(&v->peer_conf.addr, "127.0.0.1:0");
	v->gateway_conf = d->conf->aside[0];
	v->gateway_conf.id = GATEWAY_ID;
	v->gateway_conf.http = http;
	v->gateway_conf.addr = v->peer_conf.addr;
	if (daemon_init(d) == 0 &&
	    daemon_node_init(&v->peer_node, d, false, &v->peer_conf, logs) == 0 &&
	    daemon_node_init(&v->gateway_owner, d, true, &v->gateway_conf, logs) == 0 &&
	    start_nodes(v) == 0)
		r = daemon_run(d);
	gateway_node_deinit(&v->gateway);
	peer_store_deinit(&v->store);
	daemon_deinit(d);
	return r;
}

static int serve_temporary(struct dev *v, const struct options *o, struct jsl_addr http)
{
	struct dev_dir dir;
	int r = dev_dir_init(&dir);

	if (r < 0)
		return daemon_fail(v->daemon.program, "cannot make the directory %s: %s",
				   dir.path, strerror(-r));
	snprintf(v->daemon.paths.data, sizeof(v->daemon.paths.data), "%s", dir.path);
	r = serve(v, o->log_dir != NULL ? o->log_dir : dir.path, http);
	dev_dir_deinit(&dir);
	return r;
}

static int serve_persistent(struct dev *v, const struct options *o, struct jsl_addr http)
{
	struct daemon *d = &v->daemon;
	jsl_autoclose int lock = dev_data_lock(d->program, o->data_dir);

	if (lock < 0 || daemon_paths(&d->paths, d->program, o) != 0)
		return 1;
	return serve(v, d->paths.log, http);
}

/* Returns 0, or 1 after a line on stderr. */
static int apply_settings(struct jsl_conf *conf, const char *program,
			  const struct options_list *set)
{
	const char *all[JSL_COUNT(defaults) + OPTIONS_LIST_MAX];
	char errmsg[JSL_CONF_ERRMSG_MAX];
	size_t n = JSL_COUNT(defaults);

	memcpy(all, defaults, sizeof(defaults));
	for (size_t i = 0; i < set->n; i++) {
		for (size_t k = 0; k < JSL_COUNT(fixed); k++)
			if (strncmp(set->items[i], fixed[k], strlen(fixed[k])) == 0)
				return daemon_fail(
					program,
					"--set %s: --dev has one peer, and serves plain "
					"HTTP at --http; use --config instead",
					set->items[i]);
		all[n++] = set->items[i];
	}
	if (jsl_conf_apply(conf, all, n, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(program, "%s", errmsg);
	return 0;
}

/* Puts the options into @conf. Returns 0, or 1 after a line on stderr. */
static int configure(struct jsl_conf *conf, const char *program, const struct options *o)
{
	struct jsl_conf_list *network = &conf->functions.network;

	if (apply_settings(conf, program, &o->set) != 0)
		return 1;
	conf->runner.loopback |= o->loopback;
	if (o->network.n == 0)
		return 0;
	if (network->items != NULL)
		return daemon_fail(
			program,
			"give either --network or --set functions.network, not both");
	network->items = calloc(OPTIONS_LIST_MAX, sizeof(*network->items));
	if (network->items == NULL)
		return daemon_fail(program, "out of memory");
	for (size_t i = 0; i < o->network.n; i++) {
		const char *entry = o->network.items[i];
		const char *remedy = jsl_destination_check_entry(entry);

		if (remedy != NULL)
			return daemon_fail(program, "--network %s: %s", entry, remedy);
		network->items[network->n++] = (char *)entry;
	}
	return 0;
}

int dev_run(const struct program *p, const struct options *o)
{
	struct dev v = {
		.daemon = {.program = p->name, .options = o, .leave = leave},
		.peer_conf = {.id = PEER_ID, .vote = true, .worker = true},
	};
	struct jsl_addr http;
	struct jsl_conf *conf;
	int r;

	if (jsl_addr_parse(&http, o->http != NULL ? o->http : DEFAULT_HTTP) < 0 ||
	    !jsl_addr_is_loopback(&http))
		return daemon_fail(
			p->name,
			"--http %s: must be a loopback address and port, as in "
			"127.0.0.1:8888",
			o->http);
	v.daemon.conf = conf = daemon_load_conf(p->name, NULL);
	if (conf == NULL || configure(conf, p->name, o) != 0)
		r = 1;
	else if (o->data_dir != NULL)
		r = serve_persistent(&v, o, http);
	else
		r = serve_temporary(&v, o, http);
	jsl_conf_free(conf);
	return r;
}
