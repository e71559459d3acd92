/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * class_archives AGENT BOX DIR: builds the class archives of the default JDK in DIR. A
 * peer would wait a minute for that, which is longer than most tests take.
 */

#include <event2/event.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/runner.h>

#define ARCHIVES 2 /* for the compiler, and for the JVMs that run programs */

static const char failure[] = "no class archive";

static void on_log(void *arg, enum jsl_log_level level, const char *module,
		   const char *text)
{
	(void)level;
	if (strncmp(text, failure, strlen(failure)) != 0)
		return;
	fprintf(stderr, "%s: %s\n", module, text);
	event_base_loopbreak(arg);
}

int main(int argc, char **argv)
{
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	struct jsl_runner_stats stats = {0};
	char errmsg[256] = "usage: class_archives AGENT BOX DIR";
	struct jsl_runner *runner = NULL;

	opts.base = event_base_new();
	opts.log = (struct jsl_log){
		.fn = on_log, .arg = opts.base, .level = JSL_LOG_VERBOSE};
	opts.slots = 1;
	opts.archive_after_ms = 1;
	if (argc == 4) {
		opts.agent_jar = argv[1];
		opts.box = argv[2];
		opts.cache_dir = argv[3];
		(void)jsl_runner_new(&runner, &opts, errmsg, sizeof(errmsg));
	}
	if (runner != NULL)
		jsl_runner_warm(runner, true);
	else
		fprintf(stderr, "%s\n", errmsg);
	while (runner != NULL && stats.archive_builds < ARCHIVES &&
	       event_base_loop(opts.base, EVLOOP_ONCE) == 0 &&
	       !event_base_got_break(opts.base))
		jsl_runner_stats(runner, &stats);
	jsl_runner_free(runner);
	event_base_free(opts.base);
	return stats.archive_builds == ARCHIVES ? EXIT_SUCCESS : EXIT_FAILURE;
}
