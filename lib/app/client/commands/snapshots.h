/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_SNAPSHOTS_H
#define JSL_CLIENT_COMMANDS_SNAPSHOTS_H

/* The actions of jsl-client volume that use its repository. They return the exit code. */

#include "app/client/base/client.h"
#include "app/client/cli/options.h"

int client_snapshot(const struct client *c, const struct client_line *line);
int client_snapshots(const struct client *c, const struct client_line *line);
int client_volume_restore(const struct client *c, const struct client_line *line);
int client_snapshot_forget(const struct client *c, const struct client_line *line);
int client_volume_move(const struct client *c, const struct client_line *line);

/** The snapshot (given) that "latest" stands for in a lost @volume; NULL after a message.
 */
json_t *client_snapshot_latest(const struct client *c, const json_t *volume);

/** Restores that @snapshot on another worker. Returns the exit code. */
int client_volume_recover(const struct client *c, const json_t *volume,
			  const json_t *snapshot);

/** The ID of a worker in @text as a number (given), or NULL after a message. */
json_t *client_parse_worker(const char *text);

#endif
