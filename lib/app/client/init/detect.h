/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_DETECT_H
#define JSL_CLIENT_INIT_DETECT_H

/* Finds out what kind of project the current directory contains. */

#include "app/client/init/plan.h"

/** Fill @p. Returns 0, or CLIENT_EXIT_USAGE after a message with advice. */
int client_plan_detect(struct client_plan *p);

#endif
