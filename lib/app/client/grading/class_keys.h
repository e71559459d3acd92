/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_CLASS_KEYS_H
#define JSL_CLIENT_GRADING_CLASS_KEYS_H

/* The command `key --from FILE`, which creates the API keys of a class. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

/** Returns the exit code. */
int client_class_keys(const struct client *c, const struct client_line *line);

#endif
