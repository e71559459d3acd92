/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_HEALTH_H
#define JSL_CLIENT_COMMANDS_HEALTH_H

/* The health check, which the commands `health` and `status` share. */

#include "app/client/api/request.h"
#include "app/client/cli/options.h"

/**
 * The body (given) of @path, which is /health with any query; or NULL without a message.
 * Always free the reply.
 */
json_t *client_health_fetch(const struct client *c, const char *path,
			    struct client_reply *ret_reply);

/** Print why @reply has no such body. Returns the exit code. */
int client_health_complain(const struct client *c, const struct client_reply *reply);

/** health --watch. It returns only after an error. */
int client_health_watch(const struct client *c, const struct client_line *line);

/** Print the problems of @function on standard error. */
void client_health_warn(const json_t *function);

#endif
