/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_ROLLOUT_H
#define JSL_CLIENT_OUTPUT_ROLLOUT_H

/*
 * Prints the output of a starting instance on stderr, while the request that changes its
 * function is open. Polling begins only after a few seconds, so a quick change sends no
 * further request and prints nothing. A failed poll never affects the change.
 */

#include "app/client/api/http.h"
#include "app/client/base/buffer.h"
#include "app/client/input/project.h"

/** Start with zeros, apart from the first three members, which are borrowed. */
struct client_rollout {
	const struct client *client;
	const char *name; /* of the function */
	const char *hint; /* printed once if the start is silent for long; may be NULL */
	json_t *id;	  /* of the rollout that @offset refers to */
	json_int_t offset;
	time_t poll_at_s;
	time_t silent_since_s;
	bool was_waiting; /* the user has been told that it waits for a worker */
	struct client_buffer printed; /* the end of the output */
};

#define client_autorollout __attribute__((cleanup(client_rollout_deinit)))

/** A request that waits as long as a rollout can take, and prints its progress. */
struct client_request client_rollout_request(struct client_rollout *r, const char *method,
					     const char *path);

/** Print the failed start @job, without the lines that the user has already seen. */
void client_rollout_print_failure(const struct client_rollout *r, const json_t *job,
				  const struct client_project *project);

void client_rollout_deinit(struct client_rollout *r);

#endif
