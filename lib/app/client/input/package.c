/* SPDX-License-Identifier: BSD-2-Clause */
/* The data of a problem package; see package.h. */

#include "config.h"

#include <regex.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/input/package.h"
#include "base/cleanup.h"

#define YAML_MAX (1u << 20)
/* The lines that would change a verdict, and for which the options may be missing. */
#define CASE_KEYS    "^(args|output_validator_(args|flags)):"
#define PROBLEM_KEYS "^((type|validation):.*(interactive|multi-pass)|validator_flags:)"

static bool has(const char *dir, const char *name)
{
	jsl_autofree char *path = client_format("%s/%s", dir, name);

	return access(path, F_OK) == 0;
}

static bool begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

void client_package_init(struct client_package *p, const char *dir)
{
	const char *data = client_ends_with(dir, "/") ? "data" : "/data";

	p->dir = client_format("%s%s", dir,
			       has(dir, "problem.yaml") && has(dir, "data/") ? data : "");
	p->is_one = has(p->dir, "secret/") ||
		    (has(p->dir, "sample/") && has(p->dir, "../problem.yaml"));
	p->is_certain = p->is_one && has(p->dir, "../problem.yaml");
	p->empty = json_array();
}

void client_package_deinit(struct client_package *p)
{
	free(p->dir);
	json_decref(p->empty);
}

bool client_package_skips(const struct client_package *p, const struct client_folder *f)
{
	bool skips = p->is_one && (begins_with(f->inner, "invalid_") ||
				   strcmp(f->inner, "valid_output/") == 0 ||
				   strcmp(f->inner, "bad/") == 0);

	if (skips && !p->is_certain)
		client_complain("%s is left out, as in a problem package; if it has "
				"cases, move it into secret/",
				f->path);
	return skips;
}

/* Warns about each line of @path that matches the regular expression @pattern. */
static void check_yaml(const char *path, const char *pattern)
{
	jsl_autofree char *text = NULL;
	regex_t expression;
	char *rest;
	size_t len;

	if (client_file_read(path, YAML_MAX, &text, &len) != 0 ||
	    regcomp(&expression, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return;
	for (char *line = strtok_r(text, "\r\n", &rest); line != NULL;
	     line = strtok_r(NULL, "\r\n", &rest))
		if (regexec(&expression, line, 0, NULL, 0) == 0)
			client_complain("%s is not read, so this has no effect: %s", path,
					line);
	regfree(&expression);
}

/* The folder @path has a case, and so have those above it. */
static void note_case(struct client_package *p, const char *path)
{
	for (size_t i = json_array_size(p->empty); i > 0; i--)
		if (begins_with(path, json_string_value(json_array_get(p->empty, i - 1))))
			json_array_remove(p->empty, i - 1);
}

void client_package_visit(struct client_package *p, const struct client_folder *f)
{
	if (!p->is_one)
		return;
	json_array_append_new(p->empty, json_string_nocheck(f->path));
	for (size_t i = 0; i < f->n_files; i++) {
		jsl_autofree char *path = client_format("%s%s", f->path, f->files[i]);

		if (client_has_suffix(path, ".in"))
			note_case(p, f->path);
		else if (client_has_suffix(path, ".yaml"))
			check_yaml(path, CASE_KEYS);
		else if (client_has_suffix(path, ".interaction"))
			client_complain("%s is ignored: jsl has no interactive judges",
					path);
	}
}

static bool sets_comparison(const struct client_line *line)
{
	return client_option(line, "compare") != NULL ||
	       client_option(line, "tolerance") != NULL ||
	       client_option(line, "ignore-case") != NULL;
}

void client_package_warn(const struct client_package *p, const struct client_line *line)
{
	jsl_autofree char *yaml = client_format("%s/../problem.yaml", p->dir);

	for (size_t i = 0; i < json_array_size(p->empty); i++)
		client_complain("%s has no cases",
				json_string_value(json_array_get(p->empty, i)));
	if (!p->is_certain)
		return;
	check_yaml(yaml, PROBLEM_KEYS);
	if (client_option(line, "checker") != NULL ||
	    client_option(line, "function") != NULL || line->kept != NULL)
		return;
	if (has(p->dir, "../output_validator/") || has(p->dir, "../output_validators/"))
		client_complain("the output validator of the package is not used; "
				"--checker takes one in Java");
	else if (!sets_comparison(line))
		client_complain(
			"problem.yaml is not read, so outputs are compared by lines; "
			"the default of a package is --compare words --ignore-case");
}
