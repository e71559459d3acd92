/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_PROJECT_H
#define JSL_CLIENT_INPUT_PROJECT_H

/*
 * Finds the local files of a program, without reading them. The command line names files
 * and directories; jsl-client(1) says what a directory contributes.
 */

#include "app/client/cli/options.h"

/**
 * Lists of objects. "path" is the local file, and "name" its name in the request.
 * "real" is the path without links, if there is one. "found" marks a directory's file.
 * A source from a zip has its bytes in "text".
 */
struct client_project {
	json_t *sources, *support, *checker, *starter, *files;
	json_t *jars;	    /* without sources, the first of the words is the program */
	bool has_archive;   /* there is such a one; it may be a directory */
	bool has_directory; /* of sources */
	const char *zip; /* the archive (borrowed) that supplied the sources, or NULL */
};

/**
 * Find the sources in the words of @line from @first on, and the files of its options.
 * Returns 0, or CLIENT_EXIT_USAGE after an error message. Deinitialise @p in both
 * cases.
 */
int client_project_init(struct client_project *p, const struct client_line *line,
			size_t first);
void client_project_deinit(struct client_project *p);

/** Use the sources in the archive @path. Returns like client_project_init(). */
int client_project_unzip(struct client_project *p, const char *path);

/**
 * List the files of the directory @dir in @files, without the name of @dir. Returns 0, or
 * CLIENT_EXIT_USAGE after an error message.
 */
int client_list_files(json_t *files, const char *dir);

/** True if @line says how to start the application in a directory or zip. */
bool client_names_layout(const struct client_line *line);

/** Append each file of @others whose name is not in @files. */
void client_add_missing_files(json_t *files, const json_t *others);

/** The local path (borrowed) of the source that the compiler calls @file; else @file. */
const char *client_source_path(const json_t *sources, const char *file);

/** A JSON string (given) for the name of a file, with "_" for unprintable bytes. */
json_t *client_file_name(const char *name, size_t len);

#endif
