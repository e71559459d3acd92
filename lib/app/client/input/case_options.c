/* SPDX-License-Identifier: BSD-2-Clause */
/* Options for some of the cases; see case_options.h. */

#include "config.h"

#include <fnmatch.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/case_options.h"
#include "base/cleanup.h"

/* Merges @fields into each case that @pattern names, itself or by its folder. Returns
 * false if there is none. */
static bool update(json_t *cases, const char *pattern, const json_t *fields)
{
	jsl_autofree char *whole =
		client_format("%s%s", pattern, client_ends_with(pattern, "/") ? "*" : "");
	bool found = false;

	for (size_t i = 0; i < json_array_size(cases); i++) {
		json_t *one = json_array_get(cases, i);
		json_auto_t *copy = NULL;

		if (fnmatch(whole, client_string(one, "name", ""), FNM_LEADING_DIR) != 0)
			continue;
		copy = json_deep_copy(fields);
		json_object_update_recursive(one, copy);
		found = true;
	}
	return found;
}

static int refuse_pattern(const json_t *cases, const char *option, const char *pattern)
{
	if (json_array_size(cases) == 0)
		client_complain("--%s needs a directory of cases", option);
	else
		client_complain(
			"--%s: no case matches '%s'; the first one is called '%s'",
			option, pattern,
			client_string(json_array_get(cases, 0), "name", ""));
	return CLIENT_EXIT_USAGE;
}

static int mark_samples(json_t *cases, const struct client_line *line)
{
	const json_t *patterns = client_option(line, "sample");
	json_auto_t *fields = json_pack("{s:b}", "sample", true);

	if (patterns == NULL && client_command_deploys(line))
		(void)update(cases, "sample/", fields);
	for (size_t i = 0; i < json_array_size(patterns); i++) {
		const char *pattern = json_string_value(json_array_get(patterns, i));

		if (*pattern != '\0' && !update(cases, pattern, fields))
			return refuse_pattern(cases, "sample", pattern);
	}
	return 0;
}

static int set_limit(json_t *cases, const char *text)
{
	json_auto_t *fields = json_pack("{s:{}}", "limits");
	const char *colon = strrchr(text, ':');
	jsl_autofree char *pattern = NULL;

	if (colon == NULL ||
	    client_limit_set(json_object_get(fields, "limits"), colon + 1) != 0) {
		client_complain("--case-limit '%s': must be a pattern and a limit, as in "
				"'large/*:cpu-ms=3000'",
				text);
		return CLIENT_EXIT_USAGE;
	}
	pattern = client_format("%.*s", (int)(colon - text), text);
	return update(cases, pattern, fields)
		       ? 0
		       : refuse_pattern(cases, "case-limit", pattern);
}

int client_case_options_apply(json_t *cases, const struct client_line *line)
{
	const json_t *limits = client_option(line, "case-limit");
	int r = mark_samples(cases, line);

	for (size_t i = 0; r == 0 && i < json_array_size(limits); i++)
		r = set_limit(cases, json_string_value(json_array_get(limits, i)));
	return r;
}
