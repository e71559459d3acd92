/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_FUNCTIONS_H
#define JSL_CLIENT_API_FUNCTIONS_H

/* Parts of the requests that change the function whose name follows the command. */

#include "app/client/cli/options.h"

/** The path of the function, and then @rest (given). NULL after an error message. */
char *client_function_path(const struct client_line *line, const char *rest);

/**
 * The number (given) in @word, which is VERSION or, as deploy prints it, NAME@VERSION.
 * NULL if @word has another form.
 */
json_t *client_function_version(const struct client_line *line, const char *word);

#endif
