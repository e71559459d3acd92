/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_EVENTS_H
#define JSL_CLIENT_API_EVENTS_H

/*
 * A parser of Server-Sent Events (text/event-stream). It takes a stream in pieces of any
 * size. An event and its id count only when the event is complete, so a reader that
 * reconnects with @last_id misses nothing.
 */

#include <stdbool.h>
#include <stddef.h>

#include "app/client/base/buffer.h"

#define CLIENT_EVENTS_TYPE    "text/event-stream"
#define CLIENT_EVENT_WORD_MAX 255 /* bytes of an id, and of the name of an event */

/** Set the first three fields, and the others to zero. */
struct client_events {
	/* Gets each event (borrowed). Any other result than 0 stops the parser. */
	int (*on_event)(void *arg, const char *name, const char *data, size_t len);
	void *arg;
	size_t max_bytes; /* of a line, and of the data of an event */

	char last_id[CLIENT_EVENT_WORD_MAX + 1]; /* of the last complete event */

	char id[CLIENT_EVENT_WORD_MAX + 1], name[CLIENT_EVENT_WORD_MAX + 1];
	struct client_buffer line, data;
	bool after_cr;
};

/** Parse the next piece. Returns 0; a result of on_event(); -EMSGSIZE; -ENOMEM. */
int client_events_feed(struct client_events *e, const char *data, size_t len);

/** End a stream: drop its incomplete event and free all memory. Another one may follow.
 */
void client_events_reset(struct client_events *e);

#endif
