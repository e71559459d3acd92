/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_LAMBDA_H
#define JSL_CLIENT_INIT_LAMBDA_H

/* Recognises projects for AWS Lambda. */

#include "app/client/init/build.h"
#include "app/client/init/plan.h"

/** Fill @p if @b builds a handler. Returns 0, or CLIENT_EXIT_USAGE after a message. */
int client_plan_lambda(struct client_plan *p, const struct client_build *b);

#endif
