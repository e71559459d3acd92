/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_SHOW_H
#define JSL_CLIENT_OUTPUT_SHOW_H

/* Follows a job to its end, for the commands that create one. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"
#include "app/client/input/project.h"

/**
 * Print the new @job like `show`. @project has its local sources. Returns the
 * exit code.
 */
int client_follow(const struct client *c, const json_t *job,
		  const struct client_project *project);

/** The command `show`. Returns the exit code. */
int client_show(const struct client *c, const struct client_line *line);

#endif
