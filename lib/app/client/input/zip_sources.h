/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_ZIP_SOURCES_H
#define JSL_CLIENT_INPUT_ZIP_SOURCES_H

/*
 * Reads the Java sources in a zip, such as a student's project. They stay in memory, so
 * the names of entries never reach the file system. The web console has the same rules.
 */

#include <jansson.h>
#include <stdbool.h>

/** Whether the archive @path has sources, and no code that a worker could start. */
bool client_zip_needs_compiling(const char *path);

/**
 * Append {"name", "path", "text"} to @sources for each source in the archive @path. The
 * texts keep their bytes. Returns 0, or CLIENT_EXIT_USAGE after an error message.
 */
int client_zip_read_sources(json_t *sources, const char *path);

#endif
