/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_LIVE_H
#define JSL_CLIENT_OUTPUT_LIVE_H

/*
 * Prints the output of a run as it comes. A program that starts again usually repeats
 * its output, and that part is printed only once. The result has the rest.
 */

#include "app/client/base/buffer.h"
#include "app/client/base/client.h"
#include "app/client/base/print.h"

struct client_live_stream {
	struct client_out to;
	struct client_buffer printed;
	bool restarted; /* an earlier execution has printed something */
	size_t at;	/* the bytes that the current execution has written */
};

struct client_live {
	struct client_live_stream out, err;
	bool held; /* the rest comes from the result */
};

void client_live_init(struct client_live *live, const struct client *c);
void client_live_deinit(struct client_live *live);

/** Take the next @bytes of @stream. Returns 0, or -EIO if stdout cannot be written. */
int client_live_write(struct client_live *live, struct client_live_stream *stream,
		      struct jsl_bytes bytes);

/** The program starts again. */
void client_live_restart(struct client_live *live);

/** Afterwards, the length of @printed says where each output of @result goes on. */
void client_live_end(struct client_live *live, const json_t *result);

#endif
