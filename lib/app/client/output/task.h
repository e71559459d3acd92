/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_TASK_H
#define JSL_CLIENT_OUTPUT_TASK_H

/* Describes a task. @task is a function as the gateway returns it. */

#include <jansson.h>

#include "app/client/base/client.h"

bool client_is_task(const json_t *function);

/** Whether @function is a task, and the caller is neither owner nor administrator. */
bool client_task_is_student(const json_t *function);

/** Whether students can submit to @task. */
bool client_task_is_open(const json_t *task);

/** Print the statement, the samples and the deadline to @file, and hints to stderr. */
void client_task_print(const struct client *c, const json_t *task, FILE *file);

/** After a change: print whether @task is open, and how many results are outdated. */
void client_task_print_deployed(const struct client *c, const json_t *task);

#endif
