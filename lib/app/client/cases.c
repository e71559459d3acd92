/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads a directory of test cases: NAME.in, with NAME.out or NAME.ans as its expected
 * output. A program should get the same result whichever editor saved these files. So
 * text becomes UTF-8 with the line ends of Unix, and other data stays as it is.
 */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <string.h>
#include <strings.h>

#include "app/client/body.h"
#include "base/cleanup.h"
#include "base/utf8.h"

#define CASES_MAX 1000

struct folder {
	struct client_body *body;
	const char *path;
	bool binary;
	struct dirent **files; /* in natural order: 2 before 10 */
	int n_files;
};

/* ---- the content of a file ---- */

static bool is_text(struct jsl_bytes bytes)
{
	const unsigned char *p = bytes.data;

	for (size_t i = 0; i < bytes.len; i++)
		if (p[i] == 0 || (p[i] < ' ' && strchr("\t\n\f\r\033", p[i]) == NULL))
			return false;
	return true;
}

/* Whether data that is UTF-16 or UTF-32 begins with a byte-order mark. */
static bool has_mark(struct jsl_bytes wide)
{
	return memcmp(wide.data, "\xff\xfe", 2) == 0 ||
	       memcmp(wide.data, "\xfe\xff", 2) == 0 ||
	       (wide.len >= 4 && memcmp(wide.data, "\0\0\xfe\xff", 4) == 0);
}

/* A CR alone ends a line only in a text that has no LF. */
static void set_lines(json_t *object, const char *field, struct jsl_bytes text)
{
	const char *from = text.data;
	char end = memchr(from, '\n', text.len) != NULL ? '\n' : '\r';
	jsl_autofree char *to = client_alloc(text.len + 1);
	size_t n = 0;

	for (size_t i = 0; i < text.len; i++) {
		while (from[i] == '\n' && n > 0 && to[n - 1] == '\r')
			n--;
		to[n++] = from[i] == end ? '\n' : from[i];
	}
	client_set_bytes(object, field, (struct jsl_bytes){.data = to, .len = n});
}

/* Returns false, and sets nothing, if @raw is no text. */
static bool set_text(json_t *object, const char *field, struct jsl_bytes raw,
		     const char *path)
{
	struct jsl_bytes text = raw;
	jsl_autofree char *converted = client_decode(&text);

	if (!is_text(text))
		return false;
	/* A row of small binary numbers looks the same. */
	if (converted != NULL && !has_mark(raw)) {
		client_complain(
			"%s may be UTF-16 or UTF-32 without a byte-order mark, and is "
			"sent unchanged: save it as UTF-8, or use --binary",
			path);
		return false;
	}
	if (!jsl_utf8_is_valid(text))
		client_complain("%s is not UTF-8, which programs read and write: save it "
				"as UTF-8, or use --binary",
				path);
	set_lines(object, field, text);
	return true;
}

static char *path_of(const struct folder *f, const char *name)
{
	bool has_slash = f->path[strlen(f->path) - 1] == '/';

	return client_format("%s%s%s", f->path, has_slash ? "" : "/", name);
}

static int set_file(const struct folder *f, json_t *object, const char *field,
		    const char *name)
{
	jsl_autofree char *path = path_of(f, name);
	jsl_autofree char *data = NULL;
	struct jsl_bytes raw;

	if (client_body_read(f->body, path, &data, &raw.len) != 0)
		return CLIENT_EXIT_USAGE;
	raw.data = data;
	if (f->binary || !set_text(object, field, raw, path))
		client_set_bytes(object, field, raw);
	return 0;
}

/* ---- the files of a directory ---- */

static bool has_suffix(const char *name, const char *suffix)
{
	const char *dot = strrchr(name, '.');

	return dot != NULL && strcasecmp(dot, suffix) == 0;
}

/* Hidden files are left out, such as the ._1.in that macOS puts into archives. */
static int belongs_to_case(const struct dirent *file)
{
	const char *name = file->d_name;

	return name[0] != '.' && (has_suffix(name, ".in") || has_suffix(name, ".out") ||
				  has_suffix(name, ".ans"));
}

static size_t stem_len(const char *name)
{
	return (size_t)(strrchr(name, '.') - name);
}

static int by_stem(const struct dirent **a, const struct dirent **b)
{
	const char *x = (*a)->d_name, *y = (*b)->d_name;
	jsl_autofree char *x_stem = client_format("%.*s", (int)stem_len(x), x);
	jsl_autofree char *y_stem = client_format("%.*s", (int)stem_len(y), y);

	return strverscmp(x_stem, y_stem);
}

/* The file that is called like @name but has @suffix, or NULL. */
static const char *partner(const struct folder *f, const char *name, const char *suffix)
{
	size_t len = stem_len(name);

	for (int i = 0; i < f->n_files; i++) {
		const char *other = f->files[i]->d_name;

		if (strncmp(other, name, len) == 0 &&
		    strcasecmp(other + len, suffix) == 0)
			return other;
	}
	return NULL;
}

static int add_case(const struct folder *f, json_t *cases, const char *name)
{
	json_auto_t *one =
		json_pack("{s:o}", "name", client_file_name(name, stem_len(name)));
	const char *out = partner(f, name, ".out"), *ans = partner(f, name, ".ans");
	jsl_autofree char *path = path_of(f, name);

	if (json_array_size(cases) == CASES_MAX) {
		client_complain("%s: a job has at most %d cases: split the directory",
				f->path, CASES_MAX);
		return CLIENT_EXIT_USAGE;
	}
	json_array_append(cases, one);
	if (set_file(f, one, "stdin", name) != 0)
		return CLIENT_EXIT_USAGE;
	if (out != NULL && ans != NULL)
		client_complain("%s is compared with %s, and %s is ignored", path, out,
				ans);
	if (out != NULL || ans != NULL)
		return set_file(f, one, "expected", out != NULL ? out : ans);
	client_complain("%s has no .out file: its output is not compared", path);
	return 0;
}

static int add_all(const struct folder *f, json_t *cases)
{
	for (int i = 0; i < f->n_files; i++) {
		const char *name = f->files[i]->d_name;
		jsl_autofree char *path = path_of(f, name);

		if (partner(f, name, ".in") == NULL)
			client_complain("%s has no .in file and is ignored", path);
		else if (has_suffix(name, ".in") && add_case(f, cases, name) != 0)
			return CLIENT_EXIT_USAGE;
	}
	if (json_array_size(cases) > 0)
		return 0;
	client_complain("%s has no cases: name the files like 1.in and 1.out", f->path);
	return CLIENT_EXIT_USAGE;
}

int client_body_add_cases(struct client_body *b, const char *dir, bool binary)
{
	struct folder f = {.body = b, .path = dir, .binary = binary};
	json_auto_t *cases = json_array();
	int r;

	f.n_files = scandir(dir, &f.files, belongs_to_case, by_stem);
	if (f.n_files < 0) {
		client_complain("%s: %s", dir, jsl_strerror(-errno));
		return CLIENT_EXIT_USAGE;
	}
	json_object_set(b->json, "cases", cases);
	r = add_all(&f, cases);
	for (int i = 0; i < f.n_files; i++)
		free(f.files[i]);
	free(f.files);
	return r;
}
