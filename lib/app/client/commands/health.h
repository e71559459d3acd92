/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_HEALTH_H
#define JSL_CLIENT_COMMANDS_HEALTH_H

/* The health check, which the commands `health` and `status` share. */

#include "app/client/api/request.h"

/** The body of /health (given), or NULL without a message. Always free the reply. */
json_t *client_health_fetch(const struct client *c, struct client_reply *ret_reply);

/** Print the problems of @function on standard error. */
void client_health_warn(const json_t *function);

#endif
