/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_CONSENT_H
#define JSL_CLIENT_COMMANDS_CONSENT_H

/*
 * Asks before a command has an effect that the user may not expect, or cannot undo.
 *
 * A jsl.json may come from somebody else, and can name any function. If it would replace
 * another owner's function or widen access, a user at a terminal has to confirm that, and
 * a script gets a warning. An option that the user has typed needs no confirmation.
 */

#include "app/client/base/client.h"
#include "app/client/project/resolve.h"

/**
 * Whether the project may send @request to the existing @function, which is NULL if the
 * name is free.
 */
bool client_consent_to_project(const struct client *c,
			       const struct client_resolved *project,
			       const json_t *function, const json_t *request);

/**
 * Whether a command may discard the data of @volume. Unless @line has --yes, a user at a
 * terminal is asked, and a script is refused. @effect is a text such as "this deletes".
 * Returns 0, or an exit code after a message.
 */
int client_consent_to_loss(const struct client_line *line, const json_t *volume,
			   const char *effect);

/** Likewise for any @effect, which is a whole sentence, on the object @name. */
int client_consent_to(const struct client_line *line, const char *name,
		      const char *effect);

#endif
