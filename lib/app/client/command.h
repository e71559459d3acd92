/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMAND_H
#define JSL_CLIENT_COMMAND_H

/* Finds the command that a command line names, checks its arguments and runs it. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

/** Print the help of the command, or the general one. Returns the exit code. */
int client_help(const struct client_line *line);

/**
 * `__complete [NAME]` lists the options of the command NAME, or all options.
 * `__complete COMMAND` lists the commands, and `__complete FIELD` the values of --reset.
 * It is meant only for share/completion.bash. Returns the exit code.
 */
int client_complete(const struct client_line *line);

/** Run the command. Returns the exit code. */
int client_command(const struct client *c, const struct client_line *line);

#endif
