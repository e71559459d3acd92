/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_WATCH_FILES_H
#define JSL_CLIENT_COMMANDS_WATCH_FILES_H

/* The state of the local files that a deployment would read. */

#include "app/client/cli/options.h"

/** The objects map paths to values that change whenever the file changes. */
struct client_snapshot {
	json_t *files;
	json_t *jars;	      /* as in struct client_project */
	json_t *build_inputs; /* the sources of a built artifact; else NULL */
	json_t *error;	      /* why not all files were found; else NULL */
};

/** Take a snapshot for the deploy command @typed. This prints nothing. */
struct client_snapshot client_snapshot_take(const struct client_line *typed);
void client_snapshot_deinit(struct client_snapshot *s);

/** A path (borrowed) that was changed, added or removed between two objects, or NULL. */
const char *client_changed_path(json_t *before, json_t *after);

/** The path (borrowed) of a jar or zip that cannot be opened yet, or NULL. */
const char *client_snapshot_incomplete(const struct client_snapshot *s);

#endif
