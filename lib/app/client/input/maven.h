/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_MAVEN_H
#define JSL_CLIENT_INPUT_MAVEN_H

/* Resolves dependencies with the user's Maven, and caches the resulting class path. */

#include <jansson.h>

#define CLIENT_MAVEN_MISSING 127 /* the exit code for a command that is not found */

/**
 * Fill the empty list @jars with the local paths of @dependencies (see directives.h) and
 * of their transitive dependencies, in the order of the class path.
 *
 * Returns 0; CLIENT_MAVEN_MISSING; CLIENT_EXIT_USAGE after an error message.
 */
int client_maven_resolve(json_t *jars, json_t *dependencies);

#endif
