/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The request of a run, a job or a function; see body.h. JSON carries UTF-8, so sources
 * are converted here, by the rules that the gateway applies to those of a form.
 */

#include "config.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "app/client/body.h"
#include "base/cleanup.h"
#include "base/encoding.h"
#include "base/utf8.h"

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

json_t *client_file_name(const char *name, size_t len)
{
	struct jsl_bytes bytes = {.data = name, .len = len};
	jsl_autofree char *clean = client_format("%.*s", (int)len, name);

	for (size_t i = 0; i < len; i++)
		if ((unsigned char)clean[i] < ' ' || clean[i] == 0x7f || clean[i] == '\\')
			clean[i] = '_';
	bytes.data = clean;
	while (!jsl_utf8_is_valid(bytes))
		clean[jsl_utf8_valid(bytes)] = '_';
	return json_string(clean);
}

/* The list @field of the request (borrowed). A function supplies lists that are missing.
 */
static json_t *list(struct client_body *b, const char *field)
{
	if (json_object_get(b->json, field) == NULL)
		json_object_set_new(b->json, field, json_array());
	return json_object_get(b->json, field);
}

static json_t *base_name(const char *path)
{
	const char *name = basename(path);

	return client_file_name(name, strlen(name));
}

/* NULL if a source from another folder has this name. The compiler needs no names. */
static json_t *source_name(const json_t *sources, const char *path)
{
	json_auto_t *name = base_name(path);
	size_t n = json_array_size(sources);

	for (size_t i = 0; i < n; i++)
		if (json_equal(json_object_get(json_array_get(sources, i), "name"), name))
			return NULL;
	return json_incref(name);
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

static int add_source(struct client_body *b, const char *path)
{
	json_t *sources = list(b, "sources");
	jsl_autofree char *data = NULL;
	struct jsl_bytes text;
	char *converted;
	int r = client_body_read(b, path, &data, &text.len);

	if (r != 0)
		return r;
	text.data = data;
	converted = b->is_form ? NULL : client_decode(&text);
	if (b->is_form || jsl_utf8_is_valid(text))
		json_array_append_new(
			sources,
			json_pack("{s:o*,s:o}", "name", source_name(sources, path),
				  "text", json_stringn_nocheck(text.data, text.len)));
	else
		r = refuse_encoding(path, text);
	free(converted);
	return r;
}

/* A further word that is no file, and is not called .java, probably belongs behind "--".
 */
static int refuse_stray(const struct client_line *line, const char *word)
{
	const char *command = line->words[0], *suffix = strrchr(word, '.');
	struct stat st;
	int err = stat(word, &st) != 0 ? -errno : S_ISDIR(st.st_mode) ? -EISDIR : 0;

	if (err == 0 || (suffix != NULL && strcmp(suffix, ".java") == 0))
		return 0;
	if (strcmp(command, "run") == 0 || strcmp(command, "submit") == 0)
		client_complain("%s: %s (arguments of the program go behind --, as in: "
				"%s %s -- %s)",
				word, jsl_strerror(err), command, line->words[1], word);
	else
		client_complain("%s: %s (words that are no sources go behind --)", word,
				jsl_strerror(err));
	return CLIENT_EXIT_USAGE;
}

static int add_file(struct client_body *b, const char *path)
{
	json_auto_t *file = json_pack("{s:o}", "name", base_name(path));
	jsl_autofree char *data = NULL;
	size_t len;

	if (client_body_read(b, path, &data, &len) != 0)
		return CLIENT_EXIT_USAGE;
	client_set_bytes(file, "text", (struct jsl_bytes){.data = data, .len = len});
	json_array_append(list(b, "files"), file);
	return 0;
}

int client_body_init(struct client_body *b, const struct client_line *line, size_t first)
{
	const json_t *files = client_option(line, "file");
	const char *dir = client_string(line->options, "cases", NULL);
	int r = 0;

	b->json = client_option_fields(line);
	for (size_t i = first; r == 0 && i < line->n_words; i++) {
		if (i > first)
			r = refuse_stray(line, line->words[i]);
		if (r == 0)
			r = add_source(b, line->words[i]);
	}
	for (size_t i = 0; r == 0 && i < json_array_size(files); i++)
		r = add_file(b, json_string_value(json_array_get(files, i)));
	if (r == 0 && dir != NULL)
		r = client_body_add_cases(b, dir, client_option(line, "binary") != NULL);
	return r;
}

void client_body_deinit(struct client_body *b)
{
	json_decref(b->json);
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

int client_body_add_stdin(struct client_body *b)
{
	jsl_autofree char *data = NULL;
	size_t len;

	if (client_body_read(b, NULL, &data, &len) != 0)
		return CLIENT_EXIT_USAGE;
	if (len > 0 && b->is_form)
		json_object_set_new(b->json, "stdin", json_stringn_nocheck(data, len));
	else if (len > 0)
		client_set_bytes(b->json, "stdin",
				 (struct jsl_bytes){.data = data, .len = len});
	return 0;
}
