/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_OUTPUTS_H
#define JSL_CLIENT_OUTPUT_OUTPUTS_H

/* The files that a job has collected, and --outputs. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

/** Check --outputs before a job is sent. Returns 0, or CLIENT_EXIT_USAGE after a message.
 */
int client_outputs_check(const struct client_line *line);

/**
 * Name the files of the ended @job that were not kept. Save the others in c->outputs, or
 * else say how to get them. Returns 0, or CLIENT_EXIT_CLUSTER if one could not be saved.
 */
int client_outputs_save(const struct client *c, const json_t *job);

#endif
