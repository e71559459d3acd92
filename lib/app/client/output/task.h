/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_TASK_H
#define JSL_CLIENT_OUTPUT_TASK_H

/* Describes a task on standard error. @task is a function as the gateway returns it. */

#include <jansson.h>

#include "app/client/base/client.h"

/** Print the statement, the samples and the deadline, as far as @task has them. */
void client_task_print(const struct client *c, const json_t *task);

/** After a change: print whether @task is open, and how many results are outdated. */
void client_task_print_deployed(const struct client *c, const json_t *task);

#endif
