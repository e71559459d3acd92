/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The request of a run, a job or a function; see body.h. JSON carries UTF-8, so sources
 * are converted here, by the rules that the gateway applies to those of a form. The
 * gateway never guesses Windows-1252, so such a source is converted for a form too.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/body.h"
#include "app/client/input/dependencies.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"

#define JSON_MB	   8 /* no gateway accepts more in JSON */
#define FORM_MB	   (JSL_SPEC_BYTES_MAX >> 20)
#define STDIN_NAME "standard input"

static int input_fd(void)
{
	return isatty(STDIN_FILENO) ? -1 : STDIN_FILENO;
}

static int check_read(int err, const char *name, const char *what, unsigned max_mb)
{
	if (err == -EFBIG)
		client_complain("%s: too large: %s may have %u MiB", name, what, max_mb);
	else if (err != 0)
		client_complain("%s: %s", name, jsl_strerror(err));
	return err != 0 ? CLIENT_EXIT_USAGE : 0;
}

int client_read_stdin(char **ret_data, size_t *ret_len)
{
	return check_read(client_fd_read(input_fd(), JSON_MB << 20, ret_data, ret_len),
			  STDIN_NAME, "the input of a call", JSON_MB);
}

static unsigned max_mb(const struct client_body *b)
{
	return b->is_form ? FORM_MB : JSON_MB;
}

/* The list @field of @object (borrowed). A function supplies lists that are missing. */
static json_t *list(json_t *object, const char *field)
{
	if (json_object_get(object, field) == NULL)
		json_object_set_new(object, field, json_array());
	return json_object_get(object, field);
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

/* @source of the request has the bytes of the file @local as they were read. */
static int convert_source(json_t *source, const json_t *local)
{
	const json_t *raw = json_object_get(source, "text");
	struct jsl_bytes text = {json_string_value(raw), json_string_length(raw)};
	char *converted = client_decode(&text);
	int r;

	if (!jsl_utf8_is_valid(text))
		r = refuse_encoding(client_string(local, "path", ""), text);
	else
		r = json_object_set_new(source, "text",
					json_stringn(text.data, text.len));
	free(converted);
	return r;
}

/* Like jsl_file_load(), but @local may also come from a zip. */
static int read_source(const json_t *local, size_t max, char **ret_data, size_t *ret_len)
{
	const json_t *text = json_object_get(local, "text");
	size_t len = json_string_length(text);

	if (text == NULL)
		return jsl_file_load(client_string(local, "path", ""), max, ret_data,
				     ret_len);
	if (len > max)
		return -EFBIG;
	*ret_data = memcpy(client_alloc(len + 1), json_string_value(text), len + 1);
	*ret_len = len;
	return 0;
}

static int add_source(struct client_body *b, json_t *sources, const json_t *local)
{
	const char *path = client_string(local, "path", "");
	jsl_autofree char *data = NULL;
	json_t *source, *converted;
	size_t len = 0;

	if (check_read(read_source(local, b->data.room, &data, &len), path,
		       "all sources together", max_mb(b)) != 0)
		return CLIENT_EXIT_USAGE;
	b->data.room -= len;
	b->reads_input |= reads_input(data);
	converted = client_decode_legacy((struct jsl_bytes){data, len}, path);
	source = json_pack("{s:O*,s:o}", "name", source_name(sources, local), "text",
			   converted != NULL ? converted
					     : json_stringn_nocheck(data, len));
	json_array_append_new(sources, source);
	return b->is_form ? 0 : convert_source(source, local);
}

/* Reads the files of @locals into the list @field. */
static int add_sources(struct client_body *b, const char *field, const json_t *locals)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < json_array_size(locals); i++)
		r = add_source(b, list(b->json, field), json_array_get(locals, i));
	return r;
}

/* Adds {"name"} to @items, and attaches @local there. */
static int add_named(struct client_body *b, json_t *items, const json_t *local,
		     struct client_place place)
{
	place.object = json_pack("{s:O}", "name", json_object_get(local, "name"));
	json_array_append_new(items, place.object);
	return client_attach_path(&b->data, place, client_string(local, "path", ""));
}

int client_body_add_files(struct client_body *b, json_t *object, const json_t *locals)
{
	const struct client_place place = {NULL, "text", "text_base64", "file"};
	int r = 0;

	for (size_t i = 0; r == 0 && i < json_array_size(locals); i++)
		r = add_named(b, list(object, "files"), json_array_get(locals, i), place);
	return r;
}

static int add_jars(struct client_body *b, const struct client_line *line)
{
	const json_t *jars = b->project.jars;
	int r;

	b->archive = (struct client_archive){.request = b->json, .data = &b->data};
	r = client_archive_attach(&b->archive, &b->project, line);
	for (size_t i = b->project.has_archive; r == 0 && i < json_array_size(jars); i++)
		r = add_named(b, list(b->json, "jars"), json_array_get(jars, i),
			      (struct client_place){.file = "file"});
	return r;
}

/* Whether the request has only what the form of every gateway can carry. */
static bool fits_form(const struct client_body *b)
{
	size_t limits = json_object_get(b->json, "limits") != NULL;

	return json_object_size(b->json) == limits &&
	       json_array_size(b->project.files) == 0 &&
	       json_array_size(b->project.jars) == 0;
}

int client_body_init(struct client_body *b, const struct client_line *line, size_t first)
{
	int r = client_project_init(&b->project, line, first);

	b->json = client_option_fields(line);
	b->is_form = b->is_form && fits_form(b);
	b->data.raw = b->is_form;
	b->data.room = (size_t)max_mb(b) << 20;
	if (r == 0)
		r = add_sources(b, "sources", b->project.sources);
	if (r == 0)
		r = add_sources(b, "support", b->project.support);
	if (r == 0)
		r = add_sources(b, "checker", b->project.checker);
	if (r == 0)
		r = add_sources(b, "starter", b->project.starter);
	if (r == 0)
		r = add_jars(b, line);
	if (r == 0)
		r = client_body_add_files(b, b->json, b->project.files);
	if (r == 0)
		r = client_body_add_cases(b, line);
	if (r == 0)
		r = client_dependencies_attach(b->json, &b->data, &b->project, line,
					       &b->has_unresolved_deps);
	return r;
}

void client_body_deinit(struct client_body *b)
{
	json_decref(b->json);
	client_attachments_deinit(&b->data);
	client_archive_deinit(&b->archive);
	client_project_deinit(&b->project);
}

static int check_args(const struct client_body *b)
{
	const json_t *args = json_object_get(b->json, "args");

	for (size_t i = 0; i < json_array_size(args); i++) {
		const char *arg = json_string_value(json_array_get(args, i));

		if (jsl_utf8_is_valid((struct jsl_bytes){arg, strlen(arg)}))
			continue;
		client_complain("argument %zu of the program must be text in UTF-8",
				i + 1);
		return CLIENT_EXIT_USAGE;
	}
	return 0;
}

int client_body_add_args(struct client_body *b, const struct client_line *line)
{
	for (size_t i = 0; i < line->n_args; i++)
		json_array_append_new(list(b->json, "args"),
				      json_string_nocheck(line->args[i]));
	return b->is_form ? 0 : check_args(b);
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
	if (b->reads_input)
		client_hint_at_input();
	return client_attach_fd(&b->data, CLIENT_STDIN_OF(b->json), STDIN_NAME,
				input_fd());
}

/* ---- sending ---- */

/* A form cannot name files. */
static int leave_form(struct client_body *b)
{
	int r = check_args(b);

	b->is_form = false;
	client_attachments_encode(&b->data);
	for (size_t i = 0; r == 0 && i < json_array_size(b->project.sources); i++)
		r = convert_source(json_array_get(json_object_get(b->json, "sources"), i),
				   json_array_get(b->project.sources, i));
	return r;
}

int client_body_upload(struct client_body *b, const struct client *c)
{
	if (b->is_form && client_attachments_have_files(&b->data) && leave_form(b) != 0)
		return CLIENT_EXIT_USAGE;
	return client_attachments_upload(&b->data, c);
}

/* A task refuses compiled code, but a student's archive often has the sources as well. */
static bool fall_back_to_sources(struct client_body *b, const struct client_reply *reply)
{
	if ((reply->status != 400 && reply->status != 403) ||
	    strstr(reply->data, "archive") == NULL ||
	    json_object_get(b->json, "function") == NULL ||
	    json_object_del(b->json, "archive") != 0)
		return false;
	if (client_project_unzip(&b->project, b->archive.path) != 0)
		return false;
	return add_sources(b, "sources", b->project.sources) == 0;
}

bool client_body_mend(struct client_body *b, const struct client *c,
		      const struct client_reply *reply)
{
	bool has_changed = false;

	if (reply->status == 413)
		has_changed = client_attachments_shrink(&b->data);
	else if (reply->status == 404)
		has_changed = client_attachments_renew(&b->data, reply->data);
	else if (reply->status >= 400 && reply->status != 422 && reply->data != NULL)
		has_changed = client_archive_fall_back(&b->archive, reply->data) ||
			      fall_back_to_sources(b, reply);
	return has_changed && client_body_upload(b, c) == 0;
}

void client_body_send(struct client_body *b, const struct client *c,
		      struct client_request req, struct client_retry *retry,
		      struct client_reply *ret_reply)
{
	do {
		client_reply_free(ret_reply);
		client_send(c, req, b->json, retry, ret_reply);
	} while (client_body_mend(b, c, ret_reply));
}
