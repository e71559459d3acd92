/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the test cases of a directory and its folders: NAME.in, with NAME.out or NAME.ans
 * as its expected output. Text among them is converted; see text.h. The folder NAME.files
 * has the files of that case.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/input/body.h"
#include "app/client/input/case_options.h"
#include "app/client/input/package.h"
#include "app/client/input/text.h"
#include "app/client/input/walk.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "fields.gen.h"

#define FILES_SUFFIX ".files"

struct cases {
	struct client_body *body;
	const char *dir;
	bool binary, has_checker;
	struct client_package *package;
	json_t *list;
	struct client_folder folder; /* the current one, with the files of cases only */
};

/* ---- the content of a file ---- */

static void warn(const char *path, const struct client_text *text)
{
	if (text->may_be_wide)
		client_complain(
			"%s may be UTF-16 or UTF-32 without a byte-order mark, and is "
			"sent unchanged: save it as UTF-8, or use --binary",
			path);
	else if (text->is_text && !text->is_utf8)
		client_complain("%s is not UTF-8, which programs read and write: save it "
				"as UTF-8, or use --binary",
				path);
}

static char *path_of(const struct cases *all, const char *name)
{
	return client_format("%s%s", all->folder.path, name);
}

static int set_file(const struct cases *all, struct client_place place, const char *name)
{
	jsl_autofree char *path = path_of(all, name);
	struct client_intake in = {.to = &all->body->data, .place = place, .name = path};
	jsl_autoclose int fd = -1;
	struct client_range file;
	struct client_text text = {0};
	struct stat st;
	int err;

	if (all->binary || stat(path, &st) != 0 || !S_ISREG(st.st_mode))
		return client_attach_path(in.to, place, path);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	file = (struct client_range){.fd = fd, .size = (uint64_t)st.st_size};
	err = fd < 0 ? -errno : client_text_survey(file, &text);
	if (err != 0)
		return client_intake_end(&in, err);
	warn(path, &text);
	if (!client_text_needs_conversion(&text))
		return client_attach_path(in.to, place, path);
	return client_intake_end(
		&in, client_text_convert(file, &text, client_intake_add, &in));
}

/* ---- the files of a directory ---- */

static bool belongs_to_case(const char *name)
{
	return client_has_suffix(name, ".in") || client_has_suffix(name, ".out") ||
	       client_has_suffix(name, ".ans");
}

static size_t stem_len(const char *name)
{
	return (size_t)(strrchr(name, '.') - name);
}

static int by_stem(const void *a, const void *b)
{
	const char *x = *(char *const *)a, *y = *(char *const *)b;
	jsl_autofree char *x_stem = client_format("%.*s", (int)stem_len(x), x);
	jsl_autofree char *y_stem = client_format("%.*s", (int)stem_len(y), y);

	return strverscmp(x_stem, y_stem);
}

/* The file that is called like @name but has @suffix, or NULL. */
static const char *partner(const struct cases *all, const char *name, const char *suffix)
{
	size_t len = stem_len(name);

	for (size_t i = 0; i < all->folder.n_files; i++) {
		const char *other = all->folder.files[i];

		if (strncmp(other, name, len) == 0 &&
		    strcasecmp(other + len, suffix) == 0)
			return other;
	}
	return NULL;
}

/* The text after the first @n characters of @text. */
static const char *skip_chars(const char *text, size_t n)
{
	for (; n > 0; n--)
		do
			text++;
		while (jsl_utf8_is_tail((unsigned char)*text));
	return text;
}

/* The path of @file below the directory (given). A long one loses its middle. */
static json_t *case_name(const struct cases *all, const char *file)
{
	jsl_autofree char *path = client_format("%s%s", all->folder.inner, file);
	json_auto_t *name = client_file_name(path, stem_len(path));
	const char *text = json_string_value(name), *cut;
	size_t chars = jsl_utf8_count(text);

	if (chars <= JSL_LABEL_CHARS_MAX)
		return json_incref(name);
	cut = skip_chars(text, JSL_CASE_NAME_HEAD);
	return json_sprintf("%.*s…%s", (int)(cut - text), text,
			    skip_chars(cut, chars - JSL_LABEL_CHARS_MAX + 1));
}

/* The files of a case replace those of the request, so it names those, too. */
static int add_files(const struct cases *all, json_t *one, const char *name)
{
	jsl_autofree char *dir = client_format("%s%.*s" FILES_SUFFIX, all->folder.path,
					       (int)stem_len(name), name);
	json_auto_t *files = json_array();

	if (access(dir, F_OK) != 0)
		return 0;
	if (client_list_files(files, dir) != 0)
		return CLIENT_EXIT_USAGE;
	client_add_missing_files(files, all->body->project.files);
	return client_body_add_files(all->body, one, files);
}

/* In a problem package, NAME.out is only an example of a right output. */
static int add_expected(const struct cases *all, json_t *one, const char *name)
{
	const char *out = partner(all, name, ".out"), *ans = partner(all, name, ".ans");
	const char *used =
		ans != NULL && (out == NULL || all->package->is_one) ? ans : out;
	const struct client_place expected = {one, "expected", "expected_base64",
					      "expected_file"};
	jsl_autofree char *path = path_of(all, name);

	if (out != NULL && ans != NULL && !all->package->is_certain)
		client_complain("%s is compared with %s, and %s is ignored", path, used,
				used == out ? ans : out);
	if (used != NULL)
		return set_file(all, expected, used);
	client_complain("%s has no %s file: %s", path,
			all->package->is_one ? ".ans" : ".out",
			all->has_checker ? "the checker gets an empty answer"
					 : "its output is not compared");
	return 0;
}

static int add_case(const struct cases *all, const char *name)
{
	json_auto_t *one = json_pack("{s:o}", "name", case_name(all, name));

	if (json_array_size(all->list) == JSL_FIELD_CASES_MAX) {
		client_complain("%s: a job has at most %d cases: split the directory",
				all->dir, JSL_FIELD_CASES_MAX);
		return CLIENT_EXIT_USAGE;
	}
	json_array_append(all->list, one);
	if (set_file(all, CLIENT_STDIN_OF(one), name) != 0 ||
	    add_files(all, one, name) != 0)
		return CLIENT_EXIT_USAGE;
	return add_expected(all, one, name);
}

static int enter_folder(void *arg, const struct client_folder *folder)
{
	const struct cases *all = arg;

	if (*folder->inner != '\0' && client_ends_with(folder->inner, FILES_SUFFIX "/"))
		return CLIENT_WALK_SKIP;
	return client_package_skips(all->package, folder) ? CLIENT_WALK_SKIP : 0;
}

static int add_folder(void *arg, const struct client_folder *folder)
{
	struct cases *all = arg;

	client_package_visit(all->package, folder);
	all->folder = *folder;
	all->folder.n_files = 0;
	for (size_t i = 0; i < folder->n_files; i++)
		if (belongs_to_case(folder->files[i]))
			all->folder.files[all->folder.n_files++] = folder->files[i];
	qsort(all->folder.files, all->folder.n_files, sizeof(char *), by_stem);
	for (size_t i = 0; i < all->folder.n_files; i++) {
		const char *name = all->folder.files[i];
		jsl_autofree char *path = path_of(all, name);

		if (partner(all, name, ".in") == NULL)
			client_complain("%s has no .in file and is ignored", path);
		else if (client_has_suffix(name, ".in") && add_case(all, name) != 0)
			return CLIENT_EXIT_USAGE;
	}
	return 0;
}

static int read_cases(struct client_body *b, const struct client_line *line,
		      struct client_package *package, json_t *list)
{
	struct cases all = {.body = b,
			    .dir = package->dir,
			    .binary = client_option(line, "binary") != NULL,
			    .has_checker = client_option(line, "checker") != NULL ||
					   json_object_get(line->kept, "checker") != NULL,
			    .package = package,
			    .list = list};
	const struct client_walk walk = {enter_folder, add_folder, &all};

	json_object_set(b->json, "cases", list);
	if (client_walk(&walk, all.dir) != 0)
		return CLIENT_EXIT_USAGE;
	if (json_array_size(list) > 0)
		return 0;
	client_complain("%s has no cases: name the files like 1.in and 1.out", all.dir);
	return CLIENT_EXIT_USAGE;
}

int client_body_add_cases(struct client_body *b, const struct client_line *line)
{
	const char *dir = client_command_is(line, "test") && line->n_args > 0
				  ? line->args[0]
				  : client_string(line->options, "cases", NULL);
	client_autopackage struct client_package package = {0};
	json_auto_t *list = json_array();

	if (dir != NULL) {
		client_package_init(&package, dir);
		if (read_cases(b, line, &package, list) != 0)
			return CLIENT_EXIT_USAGE;
		client_package_sort(&package, list);
		client_package_warn(&package, line);
	}
	return client_case_options_apply(list, line);
}
