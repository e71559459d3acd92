/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_DOTENV_H
#define JSL_CLIENT_INPUT_DOTENV_H

/* Reads a file of variables, often called .env. jsl-client(1) describes the format. */

#include <jansson.h>

#include <jsl/job.h>

/**
 * Add the variables of @text to the object @env. The list @unexpanded, which may be NULL,
 * gets the line numbers of values with a ${...} that other tools would expand.
 *
 * Returns NULL, or a constant error message about the entry that begins in *@ret_line.
 */
const char *client_dotenv_parse(json_t *env, json_t *unexpanded, struct jsl_bytes text,
				size_t *ret_line);

#endif
