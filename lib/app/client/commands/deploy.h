/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_DEPLOY_H
#define JSL_CLIENT_COMMANDS_DEPLOY_H

/* One deployment, for the commands that repeat it. */

#include "app/client/project/resolve.h"

/** Deploy the result of client_resolve_deploy(). Returns the exit code. */
int client_deploy_once(const struct client *c, const struct client_resolved *resolved);

#endif
