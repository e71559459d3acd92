/* SPDX-License-Identifier: BSD-2-Clause */
/* The effects of a project on a function; see effects.h. */

#include "config.h"

#include <ctype.h>
#include <string.h>

#include "app/project/effects.h"
#include "base/util.h"

#define QUOTED_MAX 60 /* bytes of a refused value that a gateway repeats */

static bool has_option(const struct jsl_project_deployment *d, const char *name)
{
	const char *option = jsl_project_field_find(name)->option;

	return option != NULL && json_object_get(d->options, option) != NULL;
}

static const char *text_or(const json_t *object, const char *name, const char *otherwise)
{
	const char *text = json_string_value(json_object_get(object, name));

	return text != NULL ? text : otherwise;
}

/* ---- another name ---- */

/* Gives @field the @value (borrowed; NULL: none), unless the command line has set it. */
static void keep(const struct jsl_project_deployment *d, json_t *request,
		 const char *field, json_t *value)
{
	const json_t *in_file = json_object_get(request, field);

	if (has_option(d, field))
		return;
	if (in_file != NULL && !json_equal(in_file, value))
		jsl_project_file_say(d->file,
				     "%s: the value in jsl.json is not applied to %s",
				     field, d->name);
	if (value != NULL)
		json_object_set(request, field, value);
	else
		json_object_del(request, field);
}

void jsl_project_adapt(const struct jsl_project_deployment *d, json_t *request)
{
	/* The cluster keeps the shared settings by itself. No request has them stored. */
	static const char *const fields[] = {"domains",	    "schedule", "schedules",
					     "volume_disk", "network",	"services"};
	const json_t *stored = json_object_get(d->function, "request");
	json_auto_t *owner = json_string("owner"), *paused = json_integer(0);

	keep(d, request, "access", d->function == NULL ? owner : NULL);
	for (size_t i = 0; i < JSL_COUNT(fields); i++)
		keep(d, request, fields[i], json_object_get(stored, fields[i]));
	if (json_is_true(json_object_get(request, "background")))
		keep(d, request, "min_instances",
		     json_is_true(json_object_get(stored, "background"))
			     ? json_object_get(stored, "min_instances")
			     : paused);
}

/* ---- warnings ---- */

void jsl_project_warn_of_owner(const struct jsl_project_deployment *d)
{
	jsl_project_file_say(
		d->file,
		"warning: jsl.json replaces the function %s, which belongs to the %sAPI "
		"key %s; the new code can read its environment variables",
		d->name,
		json_is_true(json_object_get(d->function, "key_deleted")) ? "deleted "
									  : "",
		text_or(d->function, "key", ""));
}

bool jsl_project_warn_of_access(const struct jsl_project_deployment *d,
				const json_t *request)
{
	const char *from = text_or(d->function, "access", "public");
	const char *to = text_or(request, "access", from);
	bool widens = !has_option(d, "access") && strcmp(from, to) != 0 &&
		      strcmp(from, "public") != 0 && strcmp(to, "owner") != 0;
	bool reveals = !has_option(d, "private") &&
		       json_is_true(json_object_get(d->function, "private")) &&
		       json_is_false(json_object_get(request, "private"));

	if (widens)
		jsl_project_file_say(
			d->file,
			"warning: jsl.json widens the access to all versions of %s from "
			"\"%s\" to \"%s\"; a rollback does not undo this",
			d->name, from, to);
	if (reveals)
		jsl_project_file_say(
			d->file,
			"warning: jsl.json turns off \"private\" for %s, which hides its "
			"code and test cases from other API keys",
			d->name);
	return widens || reveals;
}

/* ---- refusals ---- */

/* Whether @detail begins with @name as a whole word. */
static bool begins_with(const char *detail, const char *name)
{
	size_t len = strlen(name);

	return strncmp(detail, name, len) == 0 && !isalnum((unsigned char)detail[len]) &&
	       detail[len] != '_' && detail[len] != '-';
}

static bool quotes(const char *detail, const char *text)
{
	char quoted[QUOTED_MAX + sizeof("''")];

	snprintf(quoted, sizeof(quoted), "'%.*s'", QUOTED_MAX, text);
	return strstr(detail, quoted) != NULL;
}

/* Whether @detail is about @field or one of its items. */
static bool locate(const struct jsl_project_field *field, const json_t *value,
		   const char *detail, char ret_location[JSL_PROJECT_LOCATION_MAX])
{
	size_t n = field->type == JSL_PROJECT_TEXTS ? json_array_size(value) : 0;

	for (size_t i = 0; i < n; i++) {
		snprintf(ret_location, JSL_PROJECT_LOCATION_MAX, "%s[%zu]",
			 field->location, i);
		if (begins_with(detail, ret_location) ||
		    quotes(detail, json_string_value(json_array_get(value, i))))
			return true;
	}
	snprintf(ret_location, JSL_PROJECT_LOCATION_MAX, "%s", field->location);
	return begins_with(detail, field->location) || begins_with(detail, field->name) ||
	       (strncmp(detail, "--", 2) == 0 &&
		begins_with(detail + 2, field->option)) ||
	       quotes(detail, field->location);
}

void jsl_project_explain(const struct jsl_project_deployment *d, const char *detail)
{
	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++) {
		const json_t *value = jsl_project_field_value(field, d->file->json);
		char location[JSL_PROJECT_LOCATION_MAX];

		if (value == NULL || field->option == NULL ||
		    has_option(d, field->name) || !locate(field, value, detail, location))
			continue;
		(void)jsl_project_file_complain(d->file, location, "\"%s\" is set here",
						field->name);
		return;
	}
}
