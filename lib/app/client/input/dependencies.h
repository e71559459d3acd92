/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_DEPENDENCIES_H
#define JSL_CLIENT_INPUT_DEPENDENCIES_H

/* Adds the libraries that the //DEPS lines of a request's sources name. */

#include "app/client/input/attachments.h"
#include "app/client/input/project.h"

/**
 * Append the libraries to `jars` of @request, which already has the sources and the jars
 * of @project. If they cannot be resolved, this warns and sets @ret_unresolved.
 * Returns 0, or CLIENT_EXIT_USAGE after an error message.
 */
int client_dependencies_attach(json_t *request, struct client_attachments *data,
			       const struct client_project *project,
			       const struct client_line *line, bool *ret_unresolved);

/** Whether @request has libraries that come from //DEPS. */
bool client_dependencies_are_in(const json_t *request);

#endif
