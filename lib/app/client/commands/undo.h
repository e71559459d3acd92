/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_UNDO_H
#define JSL_CLIENT_COMMANDS_UNDO_H

#include "app/client/base/client.h"

/**
 * After an import, a restore or a command, say on standard error how to get the earlier
 * data back. @before describes the volume before that operation. Returns false if the
 * worker has not reported any earlier data.
 */
bool client_print_undo(const struct client *c, const json_t *before);

/** Print the @result of an import or a restore, and its undo. Returns the exit code. */
int client_print_replacement(const struct client *c, const json_t *before,
			     const json_t *result, const char *participle);

#endif
