/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_CLI_SETTINGS_H
#define JSL_CLIENT_CLI_SETTINGS_H

/*
 * The settings of a function: all stored fields except its code. A shared setting, such
 * as the access, applies to all versions. The others belong to one version, so a PUT
 * resets them unless it repeats them.
 */

#include "app/client/cli/options.h"

/** Whether @request has a shared setting. */
bool client_has_shared_settings(const json_t *request);

/** Whether @request has a setting of a version. */
bool client_has_version_settings(const json_t *request);

/** Add a null to @request for each --reset. Returns 0, or CLIENT_EXIT_USAGE after an
 * error message. */
int client_settings_add_resets(json_t *request, const struct client_line *line);

/** Print the values of --reset, one on each line. */
void client_settings_list(void);

/** Print each setting of @stored that a PUT of @request resets. Returns their number. */
size_t client_settings_print_resets(const json_t *stored, const json_t *request);

/**
 * Check --volume for a function whose volume has the path @current, which is NULL if it
 * has none. Warns of a changed path. Returns 0, or CLIENT_EXIT_USAGE after a message.
 */
int client_settings_check_volume(const struct client_line *line, const char *current);

#endif
