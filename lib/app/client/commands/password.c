/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client password: sets or removes the password of a function. The password is never
 * an argument, because other users and the shell's history would see it.
 */

#include "config.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <string.h>
#include <unistd.h>

#include <jsl/err.h>

#include "app/client/api/functions.h"
#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"
#include "base/util.h"

#define INPUT_MAX 1000 /* bytes; the gateway has the limits of a password */

/* Editors, shells and web pages add these characters, and nobody sees them. */
static void warn_of_spaces(const char *password)
{
	static const char *const invisible[] = {"\u00a0", "\u200b", "\u202f", "\ufeff"};

	if (password[0] == ' ' || client_ends_with(password, " "))
		client_complain("warning: the password begins or ends with a space, "
				"which visitors must type too");
	for (size_t i = 0; i < JSL_COUNT(invisible); i++)
		if (strstr(password, invisible[i]) != NULL)
			client_complain("warning: the password contains a no-break or "
					"zero-width space, which visitors must type too");
}

/* Removes the blank lines and line breaks around @text, but not its own spaces. */
static struct jsl_bytes without_blank_lines(struct jsl_bytes text)
{
	const char *start = text.data, *end = start + text.len;

	for (const char *at = end; at > start && isspace((unsigned char)at[-1]); at--)
		if (at[-1] == '\n' || at[-1] == '\r')
			end = at - 1;
	for (const char *at = start; at < end && isspace((unsigned char)*at); at++)
		if (*at == '\n' || *at == '\r')
			start = at + 1;
	return (struct jsl_bytes){start, (size_t)(end - start)};
}

/* The next three return the request's body (given), or NULL after an error message. */

static json_t *body_with(const char *password, size_t len)
{
	json_t *body = json_pack("{s:s%}", "password", password, len);

	if (body == NULL)
		client_complain("the password must be text in UTF-8");
	else
		warn_of_spaces(client_string(body, "password", ""));
	return body;
}

static json_t *read_from_terminal(const char *name)
{
	jsl_autofree char *prompt = client_format("New password for %s: ", name);
	char text[INPUT_MAX + 1];

	if (EVP_read_pw_string(text, INPUT_MAX, prompt, 1) == 0)
		return body_with(text, strlen(text));
	client_complain("%s is unchanged; type the same password twice", name);
	return NULL;
}

static json_t *body_of_file(struct jsl_bytes bytes)
{
	char *decoded = client_decode(&bytes);
	json_t *body = NULL;

	bytes = without_blank_lines(bytes);
	if (bytes.len > 0)
		body = body_with(bytes.data, bytes.len);
	else
		client_complain(
			"standard input has no password; to remove one, use --delete");
	free(decoded);
	return body;
}

static json_t *read_from_input(void)
{
	jsl_autofree char *data = NULL;
	size_t len;
	int err = client_fd_read(STDIN_FILENO, INPUT_MAX, &data, &len);

	if (err != 0) {
		client_complain("cannot read a password from standard input: %s",
				jsl_strerror(err));
		return NULL;
	}
	return body_of_file((struct jsl_bytes){data, len});
}

static void print_outcome(const char *name, const struct client_reply *reply)
{
	json_auto_t *function = client_reply_json(reply);

	if (reply->status == 204)
		client_complain("%s has no password now", name);
	else if (strcmp(client_string(function, "access", ""), "public") == 0)
		client_complain("%s now asks for this password, with any user name",
				name);
	else
		client_complain(
			"the password is set, but %s is not public; to let visitors "
			"log in, use: jsl-client update %s --access public",
			name, name);
}

int client_password(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	jsl_autofree char *path = client_function_path(line, "/password");
	struct client_request req = {.method = "DELETE", .path = path};
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};
	json_auto_t *body = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	if (client_option(line, "delete") == NULL) {
		req.method = "PUT";
		body = isatty(STDIN_FILENO) ? read_from_terminal(name)
					    : read_from_input();
		if (body == NULL)
			return CLIENT_EXIT_USAGE;
	}
	client_send(c, req, body, &retry, &reply);
	if (reply.status / 100 != 2)
		return client_problem_since(c, &reply, name, "0.5");
	print_outcome(name, &reply);
	return 0;
}
