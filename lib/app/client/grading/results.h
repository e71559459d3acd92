/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_RESULTS_H
#define JSL_CLIENT_GRADING_RESULTS_H

/* The command `results`, which prints each student's best result for a task. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

/** Returns the exit code. */
int client_results(const struct client *c, const struct client_line *line);

/** All rows of the task @name without sources (given); NULL after an error message. */
json_t *client_results_fetch(const struct client *c, const char *name);

#endif
