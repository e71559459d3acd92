/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The request of a run, a job or a function; see body.h. JSON carries UTF-8, so sources
 * are converted here, by the rules that the gateway applies to those of a form.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "app/client/input/body.h"
#include "base/cleanup.h"
#include "base/encoding.h"
#include "base/utf8.h"
#include "base/util.h"

#define JSON_MB 8 /* no gateway accepts more in JSON */
#define FORM_MB (JSL_SPEC_BYTES_MAX >> 20)

int client_body_read(struct client_body *b, const char *path, char **ret_data,
		     size_t *ret_len)
{
	unsigned max_mb = b->is_form ? FORM_MB : JSON_MB;
	size_t max = ((size_t)max_mb << 20) - b->read_bytes;
	const char *name = path != NULL ? path : "standard input";
	int input = isatty(STDIN_FILENO) ? -1 : STDIN_FILENO;
	int err = path != NULL ? client_file_read(path, max, ret_data, ret_len)
			       : client_fd_read(input, max, ret_data, ret_len);

	if (err == 0) {
		b->read_bytes += *ret_len;
		return 0;
	}
	if (err == -EFBIG)
		client_complain(
			"%s: too large: all files of a request together may have %u MiB",
			name, max_mb);
	else
		client_complain("%s: %s", name, jsl_strerror(err));
	return CLIENT_EXIT_USAGE;
}

void client_set_bytes(json_t *object, const char *name, struct jsl_bytes bytes)
{
	if (jsl_utf8_is_valid(bytes) && memchr(bytes.data, '\0', bytes.len) == NULL) {
		json_object_set_new(object, name, json_stringn(bytes.data, bytes.len));
	} else {
		jsl_autofree char *field = client_format("%s_base64", name);
		jsl_autofree char *text = client_base64_encode(bytes.data, bytes.len);

		json_object_set_new(object, field, json_string(text));
	}
}

char *client_decode(struct jsl_bytes *text)
{
	char why[JSL_ENCODING_TEXT_MAX], *memory = NULL;
	struct jsl_encoding e = {0};

	(void)jsl_encoding_read(&e, text, (struct jsl_bytes){.data = ""}, &memory, why);
	jsl_encoding_deinit(&e);
	return memory;
}

/* The list @field of the request (borrowed). A function supplies lists that are missing.
 */
static json_t *list(struct client_body *b, const char *field)
{
	if (json_object_get(b->json, field) == NULL)
		json_object_set_new(b->json, field, json_array());
	return json_object_get(b->json, field);
}

/* NULL if the name is too long, or another source has it. The compiler needs no names. */
static json_t *source_name(const json_t *sources, const json_t *source)
{
	json_t *name = json_object_get(source, "name");

	for (size_t i = 0; i < json_array_size(sources); i++)
		if (json_equal(json_object_get(json_array_get(sources, i), "name"), name))
			return NULL;
	return json_string_length(name) <= JSL_FILE_NAME_MAX ? name : NULL;
}

/* A guess, which only decides about a hint. */
static bool reads_input(const char *source)
{
	static const char *const ways[] = {"System.in", "System.console", "IO.readln"};

	for (size_t i = 0; i < JSL_COUNT(ways); i++)
		for (const char *at = source; (at = strstr(at, ways[i])) != NULL; at++)
			if (!isalnum((unsigned char)at[strlen(ways[i])]))
				return true;
	return false;
}

static int refuse_encoding(const char *path, struct jsl_bytes text)
{
	const unsigned char *bytes = text.data;
	size_t at = jsl_utf8_valid(text), line = 1;

	for (size_t i = 0; i < at; i++)
		line += bytes[i] == '\n';
	client_complain("%s:%zu: byte 0x%02x is not UTF-8: save the source as UTF-8",
			path, line, bytes[at]);
	return CLIENT_EXIT_USAGE;
}

static int add_source(struct client_body *b, const json_t *source)
{
	const char *path = client_string(source, "path", "");
	json_t *sources = list(b, "sources");
	jsl_autofree char *data = NULL;
	struct jsl_bytes text;
	char *converted;
	int r = client_body_read(b, path, &data, &text.len);

	if (r != 0)
		return r;
	text.data = data;
	b->reads_input |= reads_input(data);
	converted = b->is_form ? NULL : client_decode(&text);
	if (b->is_form || jsl_utf8_is_valid(text))
		json_array_append_new(
			sources,
			json_pack("{s:O*,s:o}", "name", source_name(sources, source),
				  "text", json_stringn_nocheck(text.data, text.len)));
	else
		r = refuse_encoding(path, text);
	free(converted);
	return r;
}

static int add_file(struct client_body *b, const json_t *local)
{
	json_auto_t *file = json_pack("{s:O}", "name", json_object_get(local, "name"));
	const char *path = client_string(local, "path", "");
	jsl_autofree char *data = NULL;
	size_t len;

	if (client_body_read(b, path, &data, &len) != 0)
		return CLIENT_EXIT_USAGE;
	client_set_bytes(file, "text", (struct jsl_bytes){.data = data, .len = len});
	json_array_append(list(b, "files"), file);
	return 0;
}

/* Whether the request has only what the form of every gateway can carry. */
static bool fits_form(const struct client_body *b)
{
	size_t limits = json_object_get(b->json, "limits") != NULL;

	return json_object_size(b->json) == limits &&
	       json_array_size(b->project.files) == 0;
}

int client_body_init(struct client_body *b, const struct client_line *line, size_t first)
{
	const char *dir = client_string(line->options, "cases", NULL);
	int r = client_project_init(&b->project, line, first);

	b->json = client_option_fields(line);
	b->is_form = b->is_form && fits_form(b);
	for (size_t i = 0; r == 0 && i < json_array_size(b->project.sources); i++)
		r = add_source(b, json_array_get(b->project.sources, i));
	for (size_t i = 0; r == 0 && i < json_array_size(b->project.files); i++)
		r = add_file(b, json_array_get(b->project.files, i));
	if (r == 0 && dir != NULL)
		r = client_body_add_cases(b, dir, client_option(line, "binary") != NULL);
	return r;
}

void client_body_deinit(struct client_body *b)
{
	json_decref(b->json);
	client_project_deinit(&b->project);
}

int client_body_add_args(struct client_body *b, const struct client_line *line)
{
	for (size_t i = 0; i < line->n_args; i++) {
		json_t *arg = b->is_form ? json_string_nocheck(line->args[i])
					 : json_string(line->args[i]);

		if (json_array_append_new(list(b, "args"), arg) != 0) {
			client_complain(
				"argument %zu of the program must be text in UTF-8",
				i + 1);
			return CLIENT_EXIT_USAGE;
		}
	}
	return 0;
}

void client_hint_at_input(void)
{
	if (isatty(STDIN_FILENO))
		client_complain(
			"the program cannot read from a terminal, so its input is "
			"empty: use a pipe, or add <FILE");
}

int client_body_add_stdin(struct client_body *b)
{
	jsl_autofree char *data = NULL;
	size_t len;

	if (client_body_read(b, NULL, &data, &len) != 0)
		return CLIENT_EXIT_USAGE;
	if (b->reads_input)
		client_hint_at_input();
	if (len > 0 && b->is_form)
		json_object_set_new(b->json, "stdin", json_stringn_nocheck(data, len));
	else if (len > 0)
		client_set_bytes(b->json, "stdin",
				 (struct jsl_bytes){.data = data, .len = len});
	return 0;
}
