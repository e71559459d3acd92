/* SPDX-License-Identifier: BSD-2-Clause */
/* The data of a problem package; see package.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/package.h"
#include "app/client/input/package_yaml.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "fields.gen.h"

static const struct {
	const char *name;
	const char *option; /* which replaces the part; "" if there is none */
	bool is_for_tasks;  /* it does not affect a verdict */
} parts[] = {JSL_PACKAGE_UNUSED_PARTS};

static const struct {
	const char *suffix, *warning;
} unused[] = {JSL_PACKAGE_UNUSED_SUFFIXES};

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
	static const char *const skipped[] = {JSL_PACKAGE_SKIPPED_FOLDERS};
	bool skips = false;

	for (size_t i = 0; p->is_one && i < JSL_COUNT(skipped); i++)
		skips |= begins_with(f->inner, skipped[i]);
	if (skips && !p->is_certain)
		client_complain("%s is left out, as in a problem package; if it has "
				"cases, move it into secret/",
				f->path);
	return skips;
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
			client_package_check_yaml(path);
		for (size_t k = 0; k < JSL_COUNT(unused); k++)
			if (client_has_suffix(path, unused[k].suffix))
				client_complain("%s %s", path, unused[k].warning);
	}
}

/* Compares folder by folder, so "a/1" comes before "a-b". */
static int by_name(const void *a, const void *b)
{
	const char *x = client_string(*(json_t *const *)a, "name", "");
	const char *y = client_string(*(json_t *const *)b, "name", "");

	while (*x != '\0' && *x == *y) {
		x++;
		y++;
	}
	return (*x == '/' ? 1 : (unsigned char)*x) - (*y == '/' ? 1 : (unsigned char)*y);
}

void client_package_sort(const struct client_package *p, json_t *cases)
{
	size_t n = json_array_size(cases);
	jsl_autofree json_t **sorted = NULL;

	if (!p->is_certain)
		return;
	sorted = client_alloc(n * sizeof(json_t *));
	for (size_t i = 0; i < n; i++)
		sorted[i] = json_incref(json_array_get(cases, i));
	qsort(sorted, n, sizeof(json_t *), by_name);
	for (size_t i = 0; i < n; i++)
		json_array_set_new(cases, i, sorted[i]);
}

static void warn_of_parts(const struct client_package *p, const struct client_line *line)
{
	jsl_autofree char *top = client_format("%s/..", p->dir);

	for (size_t i = 0; i < JSL_COUNT(parts); i++) {
		const char *name = parts[i].name, *option = parts[i].option;

		if (!has(top, name) ||
		    (parts[i].is_for_tasks && !client_command_deploys(line)))
			continue;
		if (*option == '\0')
			client_complain("the package's %s is not supported", name);
		else if (client_option(line, option) == NULL)
			client_complain("the package's %s is ignored; use --%s instead",
					name, option);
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
	client_package_check_yaml(yaml);
	warn_of_parts(p, line);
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
