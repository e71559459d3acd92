/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_PROJECT_FILE_H
#define JSL_CLIENT_PROJECT_FILE_H

/*
 * The text of jsl.json: its values, and the line of each. A value is addressed by a
 * location in the notation of the gateway: "port", "limits.memory_mb" or "args[2]".
 * Functions that return int return 0, or CLIENT_EXIT_USAGE after an error message.
 */

#include "app/client/base/client.h"

#define CLIENT_PROJECT_FILE "jsl.json"

/** Start with zeros, and deinitialise it even after an error. */
struct client_project_file {
	json_t *json;  /* an object */
	json_t *lines; /* by location; "" is the whole object */
};

int client_project_file_parse(struct client_project_file *f, struct jsl_bytes text);
void client_project_file_deinit(struct client_project_file *f);

/** Print "jsl.json:LINE: ..." for @location. Returns CLIENT_EXIT_USAGE. */
__attribute__((format(printf, 3, 4))) int
client_project_file_complain(const struct client_project_file *f, const char *location,
			     const char *fmt, ...);

#endif
