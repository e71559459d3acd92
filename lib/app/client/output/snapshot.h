/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_SNAPSHOT_H
#define JSL_CLIENT_OUTPUT_SNAPSHOT_H

/* Prints the snapshots of a volume, and the progress of the work on them. */

#include "app/client/base/client.h"

/** Print the array @snapshots as a table. Returns like client_flush(). */
int client_snapshots_print(const struct client *c, const json_t *snapshots);

/** The age (given) of @snapshot in milliseconds; NULL if @snapshot is NULL. */
json_t *client_snapshot_age_ms(const json_t *snapshot);

/** The ID, the time and the age of @snapshot (given). */
char *client_snapshot_summary(const json_t *snapshot);

/** After the rollback to @version: name the snapshot of the data that it has left. */
void client_snapshot_print_for_rollback(const struct client *c, const char *name,
					json_int_t version);

/** True if standard error is a terminal. */
bool client_volume_shows_progress(void);
/** Replace the line of progress there with the state of @volume. NULL erases the line. */
void client_volume_print_progress(const json_t *volume);

#endif
