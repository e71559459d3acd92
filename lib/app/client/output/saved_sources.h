/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_SAVED_SOURCES_H
#define JSL_CLIENT_OUTPUT_SAVED_SOURCES_H

/* Saves Java sources that other users have named. No existing file is ever replaced. */

#include <jansson.h>
#include <stdbool.h>

/** Whether @name is a Java file below its directory, without blanks, quotes or globs. */
bool client_is_safe_source_name(const char *name);

/** Write the text of @source to the new file @path. Returns 0, -EEXIST or another -errno.
 */
int client_write_source(const char *path, const json_t *source);

/** Write the starter files of @task below @dir, and print their paths. Returns the exit
 * code. */
int client_save_starter(const char *dir, const json_t *task);

#endif
