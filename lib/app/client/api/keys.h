/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_KEYS_H
#define JSL_CLIENT_API_KEYS_H

/*
 * Creates and changes API keys. Only the first response contains the secret of a key. A
 * retry would hide the loss of that response, so each request is sent once.
 */

#include "app/client/base/client.h"

/**
 * Create or change the key @name with the quotas in @fields. *@ret_key (given) is the
 * gateway's answer. Returns 0, or an exit code after an error message.
 */
int client_key_put(const struct client *c, const char *name, const json_t *fields,
		   json_t **ret_key);

/** Likewise, replace the secret of the key @name. */
int client_key_renew(const struct client *c, const char *name, json_t **ret_key);

#endif
