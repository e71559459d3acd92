/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_MCP_SERVER_H
#define JSL_CLIENT_MCP_SERVER_H

/* The command `mcp`, a Model Context Protocol server on standard input and output. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

/** Returns the exit code. */
int client_mcp(const struct client *c, const struct client_line *line);

#endif
