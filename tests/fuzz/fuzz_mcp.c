/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gives jsl-client mcp the input, and then a ping. Each line of the output must be a
 * response of JSON-RPC 2.0 or a batch of them. A line gets one response at most, and the
 * ping gets one whatever came before it.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "base/cleanup.h"
#include "client_world.h"

static const char ping[] =
	"\n{\"jsonrpc\":\"2.0\",\"id\":\"last\",\"method\":\"ping\"}\n";

static void check_response(const json_t *response)
{
	const json_t *id = json_object_get(response, "id");
	const json_t *result = json_object_get(response, "result");
	const json_t *error = json_object_get(response, "error");

	MUST(strcmp(client_string(response, "jsonrpc", ""), "2.0") == 0);
	if (error == NULL) {
		MUST(json_is_object(result) &&
		     (json_is_string(id) || json_is_integer(id)));
		return;
	}
	MUST(result == NULL && json_integer_value(json_object_get(error, "code")) < 0);
	MUST(*client_string(error, "message", "") != '\0');
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *input = client_alloc(size + sizeof(ping));
	struct client_world w = {.input = {input, size + strlen(ping)}};
	size_t lines = 0;

	memcpy(mempcpy(input, data, size), ping, sizeof(ping));
	for (size_t i = 0; i < w.input.len; i++)
		lines += input[i] == '\n';
	MUST(client_world_run(&w, "mcp") == 0);
	MUST(strstr(w.output, "\"id\":\"last\",\"result\":{}") != NULL);
	for (char *rest = w.output; *rest != '\0'; lines--) {
		json_auto_t *line = json_loads(strsep(&rest, "\n"), JSON_ALLOW_NUL, NULL);

		MUST(rest != NULL && lines > 0);
		if (json_array_size(line) == 0)
			check_response(line);
		for (size_t i = 0; i < json_array_size(line); i++)
			check_response(json_array_get(line, i));
	}
	free(w.output);
	return 0;
}
