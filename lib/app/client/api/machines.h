/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_MACHINES_H
#define JSL_CLIENT_API_MACHINES_H

/* Requests about machines. */

#include "app/client/base/client.h"

/** The body of GET /machines (given), or NULL after an error message. */
json_t *client_machines_get(const struct client *c);

/** The machine @id in that @body (borrowed), or NULL. */
json_t *client_machine_find(const json_t *body, const char *id);

#endif
