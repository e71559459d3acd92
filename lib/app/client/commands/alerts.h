/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_COMMANDS_ALERTS_H
#define JSL_CLIENT_COMMANDS_ALERTS_H

/*
 * Decides when a watcher reports the beginning and the end of a problem. Of several
 * watchers only the sender does, and the others keep track so that they can take over.
 * In doubt, a report is repeated.
 */

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum client_sender { CLIENT_SENDER_NONE, CLIENT_SENDER_THIS, CLIENT_SENDER_OTHER };

/** Start with zeros and after_ms. */
struct client_alerts {
	uint64_t after_ms; /* how long a change must last */
	struct client_alert *all;
	size_t n;
	uint64_t now_ms; /* of the latest observation */
	bool has_response;
	enum client_sender sender;
	uint64_t sender_since_ms;
};

void client_alerts_deinit(struct client_alerts *a);

/** Take in @health, a body of /health. */
void client_alerts_observe(struct client_alerts *a, uint64_t now_ms,
			   const json_t *health);

/** Take in that the gateway gave no such body, because of @reason. */
void client_alerts_observe_failure(struct client_alerts *a, uint64_t now_ms,
				   const char *reason);

/** The message that is due (given), or NULL. Report its fate before observing again. */
char *client_alerts_message(const struct client_alerts *a, const char *status);
void client_alerts_sent(struct client_alerts *a, bool has_succeeded);

#endif
