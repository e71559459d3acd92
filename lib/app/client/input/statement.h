/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_STATEMENT_H
#define JSL_CLIENT_INPUT_STATEMENT_H

/* Reads the problem statement of a task from a text file. */

#include "app/client/cli/options.h"

/** Add --statement to @request. Returns 0, or CLIENT_EXIT_USAGE after a message. */
int client_statement_add(json_t *request, const struct client_line *line);

#endif
