/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-peer: a node that votes, runs programs and may lead, or with --join one that only
 * runs programs.
 */

#include "app/daemon/daemon.h"
#include "app/peer/daemon.h"
#include "app/peer/java.h"
#include "app/peer/machines/enroll.h"
#include "app/peer/restore/restore.h"

static const struct program program = {
	.name = "jsl-peer",
	.which = PROGRAM_PEER,
	.help = "usage: jsl-peer --config FILE --id N [options]\n"
		"       jsl-peer --join HOST:PORT --listen ADDR:PORT --id N [options]\n"
		"       jsl-peer --check [--config FILE]\n"
		"\n"
		"A peer of a jsl cluster. It votes for a leader and runs Java programs.\n"
		"\n"
		"  --config FILE       configuration of the cluster\n"
		"  --id N              id of this peer in the configuration\n"
		"  --join HOST:PORT    run as an unlisted worker; any node, up to 16\n"
		"  --listen ADDR:PORT  address for the others, with --join or --enroll\n"
		"  --http ADDR:PORT    HTTP on loopback, with --join or --enroll\n"
		"  --cluster NAME      with --join: name of the cluster (default: jsl)\n"
		"  --secret-file FILE  with --join: secret of the cluster\n"
		"  --data-dir DIR      keep state in DIR/peer-N (root: /var/lib/jsl)\n"
		"  --log-dir DIR       write logs to DIR (default: DATADIR/log)\n"
		"  --new-voters        move this voter to a changed list of voters\n"
		"  --accept-loss       accept that this voter's disk has lost entries\n"
		"  --restore FILE      fill this voter's directory from a backup; exit\n"
		"  --enroll TOKEN      use an invitation to write --config; exit\n"
		"  --pull-settings ID  copy the shared settings from machine ID; exit\n"
		"  --check             check that this host can run programs, and exit\n"
		"  -v, --verbose       write the log to stderr, too\n"
		"  --version, --help   print the version or this help\n"
		"SIGTERM stops the peer, SIGHUP makes it reload secrets. See "
		"jsl-peer(8).\n",
};

static int check_usage(const struct options *o)
{
	if (o->restore != NULL &&
	    (o->join.n > 0 || o->check || o->accept_loss || o->new_voters))
		return options_wrong(&program, "--restore does not go with --join, "
					       "--check, --accept-loss or --new-voters");
	if (o->restore != NULL && (o->config == NULL || o->id == 0))
		return options_wrong(&program,
				     "--restore needs --config FILE and --id N");
	if (o->join.n > 0 && (o->id == 0 || o->listen == NULL))
		return options_wrong(&program,
				     "--join needs --listen ADDR:PORT and --id N");
	if (o->join.n > 0)
		return 0;
	if (o->listen != NULL || o->cluster != NULL || o->secret_file != NULL ||
	    o->http != NULL)
		return options_wrong(&program, "--listen, --http, --cluster and "
					       "--secret-file go with --join only");
	if (o->config == NULL || o->id == 0)
		return options_wrong(&program,
				     "--config FILE and --id N are needed, or --join");
	return 0;
}

static int fetch_settings(const struct options *o)
{
	if (o->restore != NULL || o->join.n > 0 || o->check || o->config == NULL ||
	    (o->enroll != NULL ? o->sync != 0 || o->id != 0 : o->id == 0))
		return options_wrong(&program,
				     "the forms are --enroll TOKEN --config FILE, "
				     "and --pull-settings ID --config FILE --id N");
	return o->enroll != NULL ? peer_enroll(program.name, o)
				 : peer_pull_settings(program.name, o);
}

int main(int argc, char **argv)
{
	struct join join = {0};
	struct jsl_conf *conf;
	struct options o;
	int r = options_parse(&program, argc, argv, &o);

	if (r >= 0)
		return r;
	if (o.enroll != NULL || o.sync != 0)
		return fetch_settings(&o);
	if (o.check && o.restore == NULL)
		return java_check(&program, &o);
	r = check_usage(&o);
	if (r != 0)
		return r;
	conf = daemon_load_conf(program.name, o.config);
	if (conf == NULL)
		return 1;
	if (o.join.n > 0)
		r = join_conf(&join, conf, program.name, &o);
	if (o.restore != NULL)
		r = peer_restore(program.name, &o, conf);
	else if (r == 0)
		r = peer_run(program.name, &o, conf, &join);
	jsl_conf_free(conf);
	return r;
}
