/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_FUNCTION_LOGS_H
#define JSL_CLIENT_COMMANDS_FUNCTION_LOGS_H

/* Follows the log of a function for a command that has other work between the polls. */

#include "app/client/base/client.h"

#define CLIENT_LOG_POLL_MS 500

/** Start with zeros, apart from @name (taken). */
struct client_log {
	char *name;
	json_t *page; /* the latest response, with the cursor */
	json_int_t unreachable;
	long status;   /* of the latest poll; 0 if the gateway did not respond */
	bool has_more; /* further lines are ready */
};

/**
 * Print the lines since the previous poll, without retries. The first poll only finds the
 * end of the log. Returns 0, or an exit code after a message if stdout has failed.
 */
int client_log_poll(struct client_log *log, const struct client *c);

void client_log_deinit(struct client_log *log);

#endif
