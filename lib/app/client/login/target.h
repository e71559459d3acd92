/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_LOGIN_TARGET_H
#define JSL_CLIENT_LOGIN_TARGET_H

/*
 * Selects the gateway and the credential of a command. Options take precedence over the
 * environment, and the environment over the saved gateways. A saved credential is only
 * ever combined with the URL that was saved with it.
 */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"
#include "app/client/login/saved.h"

/** Owns the strings that a struct client borrows. Start with zeros. */
struct client_target {
	struct client_saved saved;
	char *shown_url, *token;
};

void client_target_deinit(struct client_target *t);

/**
 * Set the gateway, credential and certificate authorities of @c. Returns 0, or
 * CLIENT_EXIT_USAGE after an error message.
 */
int client_target_select(struct client_target *t, const struct client_line *line,
			 struct client *c);

/** The name or URL (borrowed) of the gateway that @line selects. */
const char *client_target_gateway(const struct client_saved *s,
				  const struct client_line *line);

/** Warn about each environment variable that takes precedence over a login. */
void client_target_warn_of_overrides(void);

#endif
