/* SPDX-License-Identifier: BSD-2-Clause */
/* What a deployment has changed; see changes.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/changes.h"
#include "app/project/fields.h"
#include "base/cleanup.h"

#define REAL_DIGITS 12

static bool differ(const json_t *a, const json_t *b)
{
	return a != b && !json_equal(a, b);
}

static bool members_differ(const json_t *a, const json_t *b, const char *name)
{
	return differ(json_object_get(a, name), json_object_get(b, name));
}

/* The value (borrowed) that @function has stored; NULL if it is absent or empty. */
static const json_t *stored(const json_t *function, const struct jsl_project_field *field)
{
	const json_t *value = jsl_project_field_value(
		field,
		field->is_shared ? function : json_object_get(function, "request"));

	if (field->type == JSL_PROJECT_BOOLEAN)
		return json_boolean(value != NULL ? json_is_true(value)
						  : field->is_on_by_default);
	if (json_is_null(value) || json_is_object(value) ||
	    (json_is_array(value) && json_array_size(value) == 0))
		return NULL;
	return value;
}

static char *text_of(const json_t *value)
{
	if (value == NULL)
		return client_format("not set");
	return json_dumps(value, JSON_ENCODE_ANY | JSON_REAL_PRECISION(REAL_DIGITS));
}

static void print_change(const struct jsl_project_field *field, const json_t *from,
			 const json_t *to)
{
	jsl_autofree char *from_text = NULL;
	jsl_autofree char *to_text = NULL;

	if (jsl_project_field_has_paths(field)) {
		client_complain("%s: %s", field->location,
				to != NULL ? "changed" : "removed");
		return;
	}
	from_text = text_of(from);
	to_text = text_of(to);
	client_complain("%s: %s -> %s", field->location, from_text, to_text);
}

/* Removing a shared setting from the file does not, for example, end public access. */
static void print_if_kept(const struct jsl_project_field *field, const json_t *value)
{
	jsl_autofree char *text = jsl_project_field_has_paths(field)
					  ? client_format("stored")
					  : text_of(value);
	json_auto_t *usual = field->words != NULL ? json_string(field->words[0]) : NULL;

	/* A volume has no default to return to, and the command volume changes it. */
	if (strncmp(field->name, "volume", strlen("volume")) == 0)
		return;
	/* The cluster sets "private" by itself for many functions. */
	if (value != NULL && !json_is_boolean(value) && differ(value, usual))
		client_complain(
			"%s: stays %s, although jsl.json does not set it; to reset it, "
			"use: jsl-client update --reset %s",
			field->location, text, field->option);
}

static void print_initial(const json_t *function, const json_t *request)
{
	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++) {
		const json_t *value = stored(function, field);
		jsl_autofree char *text = NULL;

		if (value == NULL || jsl_project_field_has_paths(field) ||
		    jsl_project_field_value(field, request) == NULL)
			continue;
		text = text_of(value);
		client_complain("%s: %s", field->location, text);
	}
}

/* Returns whether anything has changed. */
static bool print_settings(const json_t *before, const json_t *after,
			   const json_t *request, bool reminds)
{
	bool has_changed = members_differ(before, after, "key");

	if (has_changed)
		client_complain("owner: %s -> %s", client_string(before, "key", "@admin"),
				client_string(after, "key", "@admin"));
	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++) {
		const json_t *from = stored(before, field), *to = stored(after, field);

		if (differ(from, to)) {
			print_change(field, from, to);
			has_changed = true;
		} else if (reminds && field->is_shared &&
			   jsl_project_field_value(field, request) == NULL) {
			print_if_kept(field, to);
		}
	}
	return has_changed;
}

void client_changes_print(const json_t *before, const json_t *after,
			  const json_t *request, bool reminds)
{
	const json_t *from = json_object_get(before, "request");
	const json_t *to = json_object_get(after, "request");
	bool has_changed;

	if (from == NULL) {
		print_initial(after, request);
		return;
	}
	if (members_differ(from, to, "sources") || members_differ(from, to, "archive"))
		client_complain("code: changed");
	has_changed = print_settings(before, after, request, reminds);
	/* No response shows the values of variables, so they cannot be compared. */
	if (json_object_get(request, "env") != NULL)
		client_complain("env: stored");
	else if (!has_changed && !members_differ(before, after, "version"))
		client_complain("%s is unchanged", client_string(after, "name", ""));
}
