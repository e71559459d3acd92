/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_JAVA_H
#define JSL_PEER_JAVA_H

/*
 * The runner's options from the configuration, and `--check`.
 */

#include <jsl/runner.h>

#include "app/daemon/daemon.h"

/** Memory for paths, JDKs and limits in the options of the runner. */
struct java_parts {
	char agent_jar[DAEMON_PATH_MAX];
	char box[DAEMON_PATH_MAX];
	char archive[DAEMON_PATH_MAX + 16];
	char unpacked[DAEMON_PATH_MAX + 16];
	struct jsl_runner_jdk_opts jdks[JSL_RUNNER_JDKS_MAX];
	bool jdks_preview[JSL_RUNNER_JDKS_MAX];
	struct jsl_limits application_defaults, application_limits;
};

/**
 * Fill in the options of the runner from @conf. $JSL_AGENT_JAR and $JSL_BOX replace the
 * installed parts. The nodes in @data_dir share the class archives and the
 * directory for unpacked archives there. @ret_opts
 * borrows from @conf, @parts and @data_dir.
 */
void java_opts(const struct jsl_conf *conf, struct java_parts *parts,
	       const char *data_dir, struct jsl_runner_opts *ret_opts);

/** --check: print a line for each requirement of the runner. Returns the exit status. */
int java_check(const struct program *p, const struct options *o);

#endif
