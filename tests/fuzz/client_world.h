/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_FUZZ_CLIENT_WORLD_H
#define JSL_TESTS_FUZZ_CLIENT_WORLD_H

/*
 * Runs commands of jsl-client in this process, without a network. It replaces
 * http.c and run.c. A call of the MCP tool ends at once, and its
 * argument "args" stands in for the ended job.
 */

#include <jsl/job.h>

#include "fuzz.h"

struct client_world {
	struct jsl_bytes input;
	long status; /* of the first two answers; then the gateway is gone */
	struct jsl_bytes answer;
	bool terminal;

	char *output; /* both streams on a terminal, else stdout; given */
	size_t len;
	int requests;
};

/** Runs @command, whose words are separated by spaces. Returns its exit code. */
int client_world_run(struct client_world *w, const char *command);

#endif
