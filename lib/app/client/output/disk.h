/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_DISK_H
#define JSL_CLIENT_OUTPUT_DISK_H

/* Prints replicated disks and their problems. Both functions return the exit code. */

#include "app/client/base/client.h"

int client_disks_print(const struct client *c, const json_t *disks);
int client_disk_print(const struct client *c, const json_t *disk);

#endif
