/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_ARCHIVE_H
#define JSL_CLIENT_INPUT_ARCHIVE_H

/*
 * Sets the archive of a request, in one of three ways:
 *
 * - A self-contained jar or a zip is sent unchanged.
 * - A directory is packed into a zip.
 * - A thin jar is packed with its libraries, and becomes main_jar. Only applications have
 *   that field, so other requests carry the libraries in `jars`.
 *
 * Functions that return int return 0, or CLIENT_EXIT_USAGE after an error message.
 */

#include "app/client/input/attachments.h"
#include "app/client/input/project.h"

/** Start with zeros, apart from the first two members, which are borrowed. */
struct client_archive {
	json_t *request;
	struct client_attachments *data;
	const char *path;
	json_t *files; /* as in application.h */
	FILE *zip;
	bool is_packed_jar;
};

/** Add the kept --main-jar or --class-path to @line, if it suits the code in @path. */
void client_archive_keep_layout(struct client_line *line, const char *path);

/** Attach the archive of @project, if it has one. @project must outlive @a. */
int client_archive_attach(struct client_archive *a, const struct client_project *project,
			  const struct client_line *line);

/** If @refusal is about the main_jar of a thin jar, use `jars` and return true. */
bool client_archive_fall_back(struct client_archive *a, const char *refusal);

/** True if `extract` would change how the attached archive runs. */
bool client_archive_is_extractable(const struct client_archive *a);

/** If the @failure of a thin jar is about a missing file, say what was uploaded. */
void client_archive_explain(const struct client_archive *a, const char *failure);

void client_archive_deinit(struct client_archive *a);

#endif
