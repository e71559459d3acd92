/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-gateway: the HTTP side of a cluster; with --dev a whole cluster in one process.
 */

#include "app/gateway/dev.h"
#include "app/gateway/node.h"

static const struct program program = {
	.name = "jsl-gateway",
	.which = PROGRAM_GATEWAY,
	.help = "usage: jsl-gateway --config FILE --id N [options]\n"
		"       jsl-gateway --dev [--data-dir DIR] [--http ADDR:PORT] [options]\n"
		"\n"
		"The HTTP gateway of a jsl cluster: POST Java source to /compileandrun.\n"
		"\n"
		"  --config FILE     configuration file, the same for all nodes\n"
		"  --id N            id of this gateway in that file\n"
		"  --data-dir DIR    data in DIR/peer-N (default: $STATE_DIRECTORY,\n"
		"                    /var/lib/jsl as root, else ~/.local/state/jsl)\n"
		"  --log-dir DIR     write logs to DIR (default: DATADIR/log)\n"
		"  --dev             run a one-peer cluster in this process, on\n"
		"                    127.0.0.1:8888; only --data-dir keeps its data\n"
		"  --http ADDR:PORT  with --dev: the loopback address to listen on\n"
		"  --network HOST:PORT\n"
		"                    with --dev: allow this destination; HOST may be *\n"
		"  --loopback        with --dev: jobs may ask for a loopback of their "
		"own\n"
		"  --set SECTION.KEY=VALUE\n"
		"                    with --dev: change a setting of jsl.conf\n"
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

static int run(const struct options *o, const struct jsl_conf *conf)
{
	struct gateway_daemon g = {
		.daemon = {.program = program.name,
			   .options = o,
			   .conf = conf,
			   .leave = leave},
	};
	struct jsl_node_opts opts;
	int r = daemon_init_configured(&g.daemon, &g.node, true);

	if (r == 0) {
		daemon_node_opts(&g.node, &opts);
		r = gateway_node_init(&g.gateway, &g.node, &opts);
	}
	if (r == 0)
		r = daemon_run(&g.daemon);
	gateway_node_deinit(&g.gateway);
	daemon_deinit(&g.daemon);
	return r;
}

int main(int argc, char **argv)
{
	struct jsl_conf *conf;
	struct options o;
	int r = options_parse(&program, argc, argv, &o);

	if (r >= 0)
		return r;
	if (o.dev && (o.config != NULL || o.id != 0))
		return options_wrong(&program,
				     "--dev goes with --http, --network, --loopback, "
				     "--set, --data-dir, --log-dir and -v only");
	if (!o.dev && (o.config == NULL || o.id == 0))
		return options_wrong(&program,
				     "--config FILE and --id N are needed, or --dev");
	if (!o.dev && o.http != NULL)
		return options_wrong(&program,
				     "--http goes with --dev only: in a cluster the "
				     "address is in the configuration");
	if (!o.dev && (o.network.n > 0 || o.loopback))
		return options_wrong(&program,
				     "--network and --loopback go with --dev only: in a "
				     "cluster they are keys of the configuration");
	if (!o.dev && o.set.n > 0)
		return options_wrong(&program, "--set goes with --dev only: in a "
					       "cluster, edit the configuration");
	if (o.dev)
		return dev_run(&program, &o);
	conf = daemon_load_conf(program.name, o.config);
	r = conf != NULL ? run(&o, conf) : 1;
	jsl_conf_free(conf);
	return r;
}
