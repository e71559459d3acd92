/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gives jsl-client the input as a gateway's answer: JSON, a problem document or events.
 * The first two bytes choose the command and the status. No control character may reach
 * the terminal, and a refusal must fail with a message. Base64 must survive a round trip.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/base64.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "client_world.h"

static const char *const commands[] = {"show 1",
				       "show --json 1",
				       "jobs",
				       "jobs --json",
				       "cancel 1",
				       "functions",
				       "call f",
				       "keys",
				       "key k",
				       "revoke k",
				       "status",
				       "voters",
				       "submit /dev/stdin",
				       "deploy f /dev/stdin",
				       "run /dev/stdin",
				       "health",
				       "status --json",
				       "voters add 4",
				       "cancel --label a",
				       "key k --new-secret",
				       "results t",
				       "results t --csv",
				       "key --from /dev/stdin",
				       "show 1 --junit-xml /dev/null",
				       "logs f",
				       "functions f",
				       "env f",
				       "schedule f",
				       "alias f",
				       "alias f a 1",
				       "update f /dev/stdin",
				       "rollback f",
				       "instances f",
				       "threads f",
				       "whoami",
				       "whoami --json"};
static const long statuses[] = {200, 201, 202, 400, 404, 422, 429, 503};

static void check_base64(const uint8_t *data, size_t size)
{
	jsl_autofree char *text = client_base64_encode(data, size);
	jsl_autofree char *again = NULL;
	size_t len;

	MUST(client_base64_decode(text, strlen(text), &again, &len) == 0);
	MUST(len == size && memcmp(again, data, len) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct client_world w = {.input = {"class A {}", 10}, .terminal = true};
	const char *command;
	int code;

	check_base64(data, size);
	if (size < 2)
		return 0;
	command = commands[data[0] % JSL_COUNT(commands)];
	w.status = statuses[data[1] % JSL_COUNT(statuses)];
	w.answer = (struct jsl_bytes){data + 2, size - 2};
	code = client_world_run(&w, command);
	MUST(w.requests > 0 && code >= 0 && code <= 255);
	/* The answers to `run` and `call` have a verdict, which decides. */
	if (w.status >= 400 && strcmp(command, "run /dev/stdin") != 0 &&
	    strcmp(command, "call f") != 0)
		MUST(code != 0 && w.len > 0);
	for (size_t i = 0; i < w.len; i++) {
		const uint8_t *at = (const uint8_t *)w.output + i;

		MUST((*at >= ' ' && *at != 0x7f) || *at == '\n' || *at == '\t');
		MUST(at[0] != 0xc2 || at[1] >= 0xa0);
	}
	free(w.output);
	return 0;
}
