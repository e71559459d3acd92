/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client call. A call is sent once. Without a path or a method it uses
 * POST /functions/NAME, which every gateway has and which reports how a program ended.
 */

#include "config.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/input/body.h"
#include "app/client/output/result.h"
#include "base/cleanup.h"
#include "base/util.h"

/* ---- the request ---- */

/* The length of the method or header name at the start of @text (RFC 9110, 5.6.2). */
static size_t token_len(const char *text)
{
	size_t len = 0;

	while (isgraph((unsigned char)text[len]) &&
	       strchr("\"(),/:;<=>?@[\\]{}", text[len]) == NULL)
		len++;
	return len;
}

/* The messages do not quote a header, because it may have a secret. */
static int check_header(const char *header)
{
	static const char *const reserved[] = {
		"Host:", "Content-Length:", "Transfer-Encoding:"};
	size_t len = token_len(header);

	if (len == 0 || header[len] != ':' || strpbrk(header, "\r\n") != NULL)
		return client_usage(
			"--header takes one line, as in: -H 'Accept: text/html'");
	for (size_t i = 0; i < JSL_COUNT(reserved); i++) {
		if (strncasecmp(header, reserved[i], len + 1) == 0) {
			client_complain(
				"--header cannot change %.*s, which call sets itself",
				(int)len, header);
			return CLIENT_EXIT_USAGE;
		}
	}
	return 0;
}

static int check_arguments(const struct client_line *line)
{
	const char *method = client_string(line->options, "method", "POST");
	const json_t *headers = client_option(line, "header");

	if (line->n_words > 2 && strspn(line->words[2], "/?") == 0)
		return client_usage("a path begins with /, and input comes from a pipe, "
				    "as in: echo 100 | jsl-client call tax");
	if (*method == '\0' || method[token_len(method)] != '\0')
		return client_usage("--method takes an HTTP method, as in: -X PUT");
	for (size_t i = 0; i < json_array_size(headers); i++)
		if (check_header(json_string_value(json_array_get(headers, i))) != 0)
			return CLIENT_EXIT_USAGE;
	return 0;
}

/* The value of --method in upper case (given), or NULL. */
static char *method_of(const struct client_line *line)
{
	const char *given = client_string(line->options, "method", NULL);
	char *method = given != NULL ? client_format("%s", given) : NULL;

	for (char *at = method; at != NULL && *at != '\0'; at++)
		*at = (char)toupper((unsigned char)*at);
	return method;
}

/* libcurl and proxies resolve "..", which would send the call to another route. */
static bool has_parent_segment(const char *path)
{
	static const char *const forms[] = {"/..", "/.%2e", "/%2e.", "/%2e%2e"};

	for (size_t len; *path == '/'; path += len) {
		len = 1 + strcspn(path + 1, "/?");
		for (size_t i = 0; i < JSL_COUNT(forms); i++)
			if (len == strlen(forms[i]) &&
			    strncasecmp(path, forms[i], len) == 0)
				return true;
	}
	return false;
}

/* @path with a leading slash (given). Only what a URL cannot contain is escaped. */
static char *escape_path(const char *path)
{
	char *text = NULL;
	size_t len;
	FILE *file = client_memstream(&text, &len);

	if (*path != '/')
		fputc('/', file);
	for (; *path != '\0'; path++)
		if (isgraph((unsigned char)*path) &&
		    strchr("\"#<>\\^`{|}", *path) == NULL)
			fputc(*path, file);
		else
			fprintf(file, "%%%02X", (unsigned char)*path);
	return client_memstream_close(file, &text);
}

/* The path at the gateway (given); NULL after an error message. */
static char *path_of(const struct client_line *line)
{
	jsl_autofree char *rest = escape_path(line->n_words > 2 ? line->words[2] : "");

	if (line->n_words == 2 && client_option(line, "method") == NULL)
		return client_path("/functions/", line->words[1], "");
	if (!has_parent_segment(rest))
		return client_path("/fn/", line->words[1], rest);
	client_complain("the path of a call cannot have a '..' segment");
	return NULL;
}

/* ---- the response ---- */

/* The owner of a handler gets the trace of its failure. */
static void print_trace(const struct client *c, const json_t *problem)
{
	const char *trace = client_string(problem, "trace", "");
	struct client_out err;

	client_out_init(&err, stderr, c);
	client_out_text(&err, trace);
	if (*trace != '\0' && !client_ends_with(trace, "\n"))
		client_out_text(&err, "\n");
	(void)client_out_finish(&err);
}

static int print_failed_handler(const struct client *c, const struct client_reply *reply,
				const json_t *problem, const char *name)
{
	const char *code = client_string(problem, "code", "");

	print_trace(c, problem);
	(void)client_problem(c, reply, name);
	if (strcmp(code, "timeout") == 0)
		return CLIENT_EXIT_TIME;
	return strcmp(code, "failed") == 0 ? EXIT_FAILURE : CLIENT_EXIT_CLUSTER;
}

static int print_failed_call(const struct client *c, const struct client_reply *reply,
			     const char *name)
{
	json_auto_t *problem = client_reply_json(reply);
	const json_t *job = json_object_get(problem, "job");
	int code;

	if (client_string(job, "status", NULL) == NULL)
		return print_failed_handler(c, reply, problem, name);
	code = client_result_print(c, job, NULL, 0, 0);
	if (client_result_status(job) == JSL_STATUS_EXCEPTION)
		client_hint_at_input();
	return code;
}

static int print_piece(void *arg, const char *data, size_t len)
{
	struct client_out *out = arg;

	client_out_write(out, data, len);
	return fflush(out->file) != 0 || ferror(out->file);
}

static int print_header(void *arg, const char *data, size_t len)
{
	while (len > 0 && (data[len - 1] == '\n' || data[len - 1] == '\r'))
		len--;
	client_out_write(arg, data, len);
	return print_piece(arg, "\n", 1);
}

static int send_call(const struct client *c, struct client_request req, const char *name)
{
	client_autoreply struct client_reply reply = {0};
	struct client_out out;

	req.arg = &out;
	client_out_init(&out, stdout, c);
	(void)client_fetch(c, &req, &reply);
	(void)client_out_finish(&out);
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	if (reply.is_cut) {
		client_complain("%s: the response is incomplete (%s); jsl-client logs "
				"may show the cause",
				name, reply.error);
		return CLIENT_EXIT_CLUSTER;
	}
	if (reply.status != 200 && !reply.is_own)
		return print_failed_call(c, &reply, name);
	if (reply.status < 300)
		return 0;
	client_complain("%s has answered with the status %ld", name, reply.status);
	return EXIT_FAILURE;
}

int client_call(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *path = path_of(line);
	jsl_autofree char *method = method_of(line);
	jsl_autofree char *input = NULL;
	bool may_have_body = method == NULL ||
			     (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0);
	struct client_request req = {
		.method = method,
		.path = path,
		.user_headers = client_option(line, "header"),
		.head_sink = client_option(line, "include") != NULL ? print_header : NULL,
		.sink = print_piece,
		.is_call = true,
		.timeout_s = CLIENT_RUN_TIMEOUT_S,
	};

	if (path == NULL || check_arguments(line) != 0 ||
	    (may_have_body && client_read_stdin(&input, &req.body_len) != 0))
		return CLIENT_EXIT_USAGE;
	req.body = input;
	/* As with curl, a path without a method or input is a GET. */
	if (may_have_body && (req.body_len > 0 || method != NULL || line->n_words == 2))
		req.content_type = "application/octet-stream";
	return send_call(c, req, line->words[1]);
}
