/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client run: sends the source files, standard input and the arguments. It asks for
 * JSON, which separates the output of the program from messages of the gateway. A single
 * file without input and arguments is sent as it is, everything else as a form.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/api/http.h"
#include "base/cleanup.h"

/* The parts of a form, and the memory of their contents. */
struct form {
	struct client_part *parts;
	size_t n;
	char **owned;
	size_t n_owned;
};

static void form_deinit(struct form *f)
{
	for (size_t i = 0; i < f->n_owned; i++)
		free(f->owned[i]);
	free(f->owned);
	free(f->parts);
}

static int fail(const char *what, int err)
{
	client_complain("%s: %s", what, jsl_strerror(err));
	return CLIENT_EXIT_USAGE;
}

/* The file @path cannot be read. If it is not called .java, it is probably meant for the
 * program. */
static int fail_file(const char *path, const char *first, int err)
{
	size_t len = strlen(path);

	if (path == first || (len > 5 && strcmp(path + len - 5, ".java") == 0))
		return fail(path, err);
	client_complain(
		"%s: %s (arguments of the program go behind --, as in: run %s -- %s)",
		path, jsl_strerror(err), first, path);
	return CLIENT_EXIT_USAGE;
}

/*
 * The name of the file in the form, or NULL if it has special characters or another file
 * has the same name. Names are for people only; the compiler does not use them.
 */
static const char *plain_name(const struct form *f, const char *path)
{
	const char *slash = strrchr(path, '/');
	const char *name = slash != NULL ? slash + 1 : path;

	for (const char *c = name; *c != '\0'; c++)
		if (*c < ' ' || *c > '~' || *c == '"' || *c == '\\')
			return NULL;
	for (size_t i = 0; i < f->n; i++)
		if (f->parts[i].filename != NULL &&
		    strcmp(f->parts[i].filename, name) == 0)
			return NULL;
	return name;
}

/* Add the content of a file as a part @name. @path: NULL for standard input. @first: the
 * first file. */
static int add_file(struct form *f, const char *name, const char *path, const char *first)
{
	struct client_part *part = &f->parts[f->n];
	char *data;
	int err = path != NULL
			  ? client_file_read(path, CLIENT_SOURCE_MAX, &data, &part->len)
			  : client_fd_read(STDIN_FILENO, CLIENT_SOURCE_MAX, &data,
					   &part->len);

	if (err != 0)
		return path != NULL ? fail_file(path, first, err)
				    : fail("standard input", err);
	f->owned[f->n_owned++] = data;
	if (path == NULL && part->len == 0)
		return 0;
	part->name = name;
	part->data = data;
	part->filename = path != NULL ? plain_name(f, path) : NULL;
	f->n++;
	return 0;
}

static int fill(struct form *f, const struct client_line *line)
{
	char **files = line->words + 1;
	size_t n_files = line->n_words - 1;
	int r = 0;

	f->parts = calloc(n_files + line->n_args + 1, sizeof(*f->parts));
	f->owned = calloc(n_files + 1, sizeof(*f->owned));
	if (f->parts == NULL || f->owned == NULL)
		return fail("run", -ENOMEM);
	for (size_t i = 0; r == 0 && i < n_files; i++)
		r = add_file(f, "source", files[i], files[0]);
	for (size_t i = 0; r == 0 && i < line->n_args; i++)
		f->parts[f->n++] = (struct client_part){.name = "arg",
							.data = line->args[i],
							.len = strlen(line->args[i])};
	/* Do not wait for input from a terminal: most programs read none. */
	if (r == 0 && !isatty(STDIN_FILENO))
		r = add_file(f, "stdin", NULL, NULL);
	return r;
}

int client_run(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	__attribute__((cleanup(form_deinit))) struct form form = {0};
	struct client_header limits[CLIENT_LIMITS_MAX];
	struct client_request req = {.path = "/compileandrun",
				     .accept = "application/json",
				     .headers = limits,
				     .n_headers = client_option_headers(line, limits)};
	int r = fill(&form, line);

	if (r != 0)
		return r;
	if (form.n == 1) {
		req.content_type = "text/x-java-source";
		req.body = form.parts[0].data;
		req.body_len = form.parts[0].len;
	} else {
		req.parts = form.parts;
		req.n_parts = form.n;
	}
	if (client_fetch(c, &req, &reply) != 0)
		return client_reply_complain(c, &reply);
	return client_result_print(c, &reply, line->n_words == 2 ? line->words[1] : NULL);
}
