/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-gateway: the HTTP side of a cluster; with --dev a whole cluster in one process.
 */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "app/gateway/dev.h"
#include "app/gateway/node.h"

static const struct program program = {
	.name = "jsl-gateway",
	.which = PROGRAM_GATEWAY,
	.help = "usage: jsl-gateway --config FILE --id N [options]\n"
		"       jsl-gateway --dev [--http ADDR:PORT]\n"
		"\n"
		"The HTTP gateway of a jsl cluster: POST Java source to /compileandrun.\n"
		"\n"
		"  --config FILE     configuration file, the same for all nodes\n"
		"  --id N            id of this gateway in that file\n"
		"  --data-dir DIR    data in DIR/peer-N (default: $STATE_DIRECTORY,\n"
		"                    /var/lib/jsl as root, else ~/.local/state/jsl)\n"
		"  --log-dir DIR     write logs to DIR (default: DATADIR/log)\n"
		"  --dev             run a whole one-peer cluster in this process, on\n"
		"                    127.0.0.1:8888, without a configuration; its data\n"
		"                    is removed at the end\n"
		"  --http ADDR:PORT  with --dev: the loopback address to listen on\n"
		"  -v, --verbose     log to standard error, too\n"
		"  --version         print the version\n"
		"  --help            print this help\n"
		"\n"
		"SIGTERM, SIGINT: leave and stop. SIGHUP: reopen logs, reread secrets.\n"
		"See jsl-gateway(8) and jsl.conf(5).\n",
};

struct gateway_daemon {
	struct daemon daemon;
	struct daemon_node node;
	struct gateway_node gateway;
};

static void leave(struct daemon *d)
{
	struct gateway_daemon *g = (struct gateway_daemon *)d;

	gateway_node_leave(&g->gateway);
}

static int serve(struct gateway_daemon *g, const struct options *o,
		 const struct jsl_conf *conf, const struct jsl_conf_node *self)
{
	size_t n;
	struct jsl_node_peer *peers = daemon_peers(conf, &n);
	struct daemon_paths paths;
	char name[32];
	int r = 1;

	snprintf(name, sizeof(name), "gateway-%" PRIu64, self->id);
	if (peers == NULL)
		(void)daemon_fail(program.name, "out of memory");
	else if (daemon_paths(&paths, program.name, o) == 0 &&
		 daemon_node_init(&g->node, &g->daemon, name, self->id, paths.log, conf,
				  o->verbose) == 0 &&
		 gateway_node_init(&g->gateway, &g->node, conf, self, peers, n,
				   paths.data) == 0)
		r = daemon_run(&g->daemon);
	gateway_node_deinit(&g->gateway);
	daemon_node_deinit(&g->node);
	free(peers);
	return r;
}

static int run(const struct options *o, const struct jsl_conf *conf)
{
	char errmsg[JSL_CONF_ERRMSG_MAX];
	const struct jsl_conf_node *self;
	struct gateway_daemon g = {0};
	int r = 1;

	if (jsl_conf_pick(conf, true, o->id, &self, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(program.name, "%s", errmsg);
	if (daemon_init(&g.daemon, program.name, leave) == 0 &&
	    daemon_secrets(&g.daemon, conf->cluster.secret_file) == 0)
		r = serve(&g, o, conf, self);
	daemon_deinit(&g.daemon);
	return r;
}

int main(int argc, char **argv)
{
	char errmsg[JSL_CONF_ERRMSG_MAX];
	struct jsl_conf *conf;
	struct options o;
	int r = options_parse(&program, argc, argv, &o);

	if (r >= 0)
		return r;
	if (o.dev && (o.config != NULL || o.id != 0 || o.data_dir != NULL))
		return options_wrong(&program,
				     "--dev goes with --http, --log-dir and -v only");
	if (!o.dev && (o.config == NULL || o.id == 0))
		return options_wrong(&program,
				     "--config FILE and --id N are needed, or --dev");
	if (!o.dev && o.http != NULL)
		return options_wrong(&program,
				     "--http goes with --dev only: in a cluster the "
				     "address is in the configuration");
	if (o.dev)
		return dev_run(&program, &o);
	if (jsl_conf_load(&conf, o.config, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(program.name, "%s", errmsg);
	r = run(&o, conf);
	jsl_conf_free(conf);
	return r;
}
