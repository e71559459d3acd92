/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_GRADING_REGRADE_H
#define JSL_CLIENT_GRADING_REGRADE_H

/* The command `regrade`, which grades the kept submissions of a task again. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

/** Returns the exit code, which is 1 if a result is still outdated. */
int client_regrade(const struct client *c, const struct client_line *line);

#endif
