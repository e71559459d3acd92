/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_PROJECT_PATHS_H
#define JSL_CLIENT_PROJECT_PATHS_H

/*
 * Finds the local files that jsl.json names. The project may be somebody else's, and its
 * function could publish whatever is uploaded. So no path or link may leave the project's
 * directory, which is the working directory.
 */

#include "app/client/base/client.h"
#include "app/project/fields.h"

/** Whether @path is a regular file or a directory inside the project, after all links. */
bool client_path_is_inside(const char *path);

/** The list (given) of the files that @field names; NULL after an error message. */
json_t *client_paths_find(const struct jsl_project_file *f,
			  const struct jsl_project_field *field);

#endif
