/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_CASE_OPTIONS_H
#define JSL_CLIENT_INPUT_CASE_OPTIONS_H

/* The options that choose cases by a pattern of their names: --sample and --case-limit.
 */

#include "app/client/cli/options.h"

/**
 * Apply them to the list @cases. Without --sample, a function gets the cases of the
 * folder `sample` as samples. Returns 0, or CLIENT_EXIT_USAGE after an error message.
 */
int client_case_options_apply(json_t *cases, const struct client_line *line);

#endif
