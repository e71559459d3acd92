/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_VOLUME_H
#define JSL_CLIENT_OUTPUT_VOLUME_H

/* Prints volumes as the gateway describes them. Their use is unknown without a worker. */

#include "app/client/base/client.h"

/** Print the array @volumes as a table, and their problems. Returns the exit code. */
int client_volumes_print(const struct client *c, const json_t *volumes);

/** Print all that is known about @volume. Returns the exit code. */
int client_volume_print(const struct client *c, const json_t *volume);

/** Say that the volume @name exists without its function, and how to delete it. */
void client_volume_print_kept(const char *name);

/** The disk or else the worker of @volume, or of its move, as in "worker 2" (given). */
char *client_volume_place(const json_t *volume);

/** The state, the place and the use of @volume in one line (given). */
char *client_volume_summary(const json_t *volume);

/** An amount of data such as "1.5 MB in 12 files" (given). */
char *client_volume_amount(const json_t *bytes, const json_t *files);

#endif
