/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_ENV_H
#define JSL_CLIENT_INPUT_ENV_H

/*
 * Collects the variables of a function in the object @env. The gateway checks their
 * names. No message has a value. The functions return 0, or CLIENT_EXIT_USAGE after an
 * error message.
 */

#include "app/client/cli/options.h"

/** Add VAR=VALUE, or VAR with the value that it has in the client's environment. */
int client_env_add_word(json_t *env, const char *word);

/** Add the removal of the variable @name. */
int client_env_add_removal(json_t *env, const char *name);

/** Apply --env-file, --env and --remove-env, in this order. */
int client_env_add_options(json_t *env, const struct client_line *line);

#endif
