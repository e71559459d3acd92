/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_DATABASES_H
#define JSL_CLIENT_INIT_DATABASES_H

/*
 * Suggests a volume for the files of embedded databases. init does not add the volume,
 * because a volume restricts the function, and production may use another database.
 */

#include "app/client/init/plan.h"

/** Add a note for each database file in the @properties of properties.h. */
void client_plan_configured_databases(struct client_plan *p, json_t *properties);

/** Likewise for the string literals in the Java @code. */
void client_plan_coded_databases(struct client_plan *p, const char *code);

#endif
