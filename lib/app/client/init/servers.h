/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_SERVERS_H
#define JSL_CLIENT_INIT_SERVERS_H

/* Recognises Spring Boot, Quarkus and Micronaut applications. */

#include "app/client/init/build.h"
#include "app/client/init/plan.h"

/** Fill @p if @b builds such an application. Returns 0, or CLIENT_EXIT_USAGE after a
 * message. */
int client_plan_server(struct client_plan *p, struct client_build *b);

#endif
