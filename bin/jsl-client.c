/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client: runs Java files on a cluster like local programs, manages its stored jobs,
 * functions and keys, and shows its state and its logs.
 */

#include "config.h"

#include <stdlib.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/command.h"
#include "base/cleanup.h"
#include "base/credential.h"

#define RETRY_S 60

static int run(const struct client_line *line)
{
	const json_t *options = line->options, *retry = client_option(line, "retry");
	const char *token_file =
		client_string(options, "token-file", getenv("JSL_TOKEN_FILE"));
	jsl_autofree char *token = NULL;
	jsl_autofree char *shown_url = NULL;
	struct client c = {
		.url = client_string(options, "gateway", getenv("JSL_GATEWAY")),
		.ca_file = client_string(options, "cacert", NULL),
		.jdk = client_string(options, "jdk", NULL),
		.outputs = client_string(options, "outputs", NULL),
		.raw = client_option(line, "raw") != NULL,
		.json = client_option(line, "json") != NULL,
		.retry_s = retry != NULL ? (unsigned)json_integer_value(retry) : RETRY_S,
	};

	if (c.url == NULL || *c.url == '\0')
		c.url = "http://127.0.0.1:8888";
	shown_url = client_format("%s", c.url);
	jsl_credential_strip_url(shown_url);
	c.gateway = shown_url;
	if (token_file != NULL && *token_file != '\0' &&
	    client_token_read(token_file, &token) != 0)
		return CLIENT_EXIT_USAGE;
	c.token = token;
	c.token_file = token != NULL ? token_file : NULL;
	return client_command(&c, line);
}

int main(int argc, char **argv)
{
	__attribute__((cleanup(client_line_deinit))) struct client_line line = {0};

	json_set_alloc_funcs(client_alloc, free);
	if (client_line_parse(&line, argc, argv) != 0)
		return CLIENT_EXIT_USAGE;
	if (client_option(&line, "help") != NULL || client_command_is(&line, "help"))
		return client_help(&line);
	if (client_option(&line, "version") != NULL ||
	    client_command_is(&line, "version"))
		return puts("jsl-client " PACKAGE_VERSION) < 0 || fflush(stdout) != 0;
	if (client_command_is(&line, "__complete"))
		return client_complete(&line);
	return run(&line);
}
