/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_DESCRIPTION_H
#define JSL_CLIENT_OUTPUT_DESCRIPTION_H

/* Describes a function on standard error, because scripts read its table of versions. */

#include "app/client/base/client.h"

/** Print the URLs and settings of @function, with the @default_limits unless NULL. */
void client_description_print(const struct client *c, json_t *function,
			      json_t *default_limits);

#endif
