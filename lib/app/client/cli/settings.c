/* SPDX-License-Identifier: BSD-2-Clause */
/* The settings of a function; see settings.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/settings.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "spec/volume_path.h"
#include "text/nearest.h"

static const struct setting {
	const char *field;
	const char *option; /* without the dashes; NULL if there is none */
	bool is_limit;	    /* the field is in the object "limits" */
	bool is_shared;
	bool is_on_by_default;
} settings[] = {
#include "settings.gen.h"
};

static const json_t *value_in(const json_t *request, const struct setting *s)
{
	return json_object_get(s->is_limit ? json_object_get(request, "limits") : request,
			       s->field);
}

static bool has_settings(const json_t *request, bool is_shared)
{
	for (const struct setting *s = settings; s < settings + JSL_COUNT(settings); s++)
		if (s->is_shared == is_shared && value_in(request, s) != NULL)
			return true;
	return false;
}

bool client_has_shared_settings(const json_t *request)
{
	return has_settings(request, true);
}

bool client_has_version_settings(const json_t *request)
{
	return has_settings(request, false);
}

int client_settings_check_volume(const struct client_line *line, const char *current)
{
	const char *path = client_string(line->options, "volume", NULL);
	const char *why = jsl_volume_path_check_new(path);
	bool is_repeated =
		line->first_volume != NULL && strcmp(line->first_volume, path) != 0;
	char clean[JSL_VOLUME_PATH_SIZE];

	if (jsl_volume_path_check(path) != NULL)
		return 0; /* there is none, or the gateway refuses it */
	jsl_volume_path_clean(path, clean);
	if (is_repeated)
		client_complain("--volume is given for both '%s' and '%s', but a "
				"function has only one volume; name one directory, and "
				"keep the others below it",
				line->first_volume, path);
	if (current != NULL && strcmp(current, clean) == 0)
		return 0;
	if (why != NULL)
		client_complain("--volume cannot be '%s': %s", path, why);
	if (why != NULL || is_repeated)
		return CLIENT_EXIT_USAGE;
	if (current != NULL)
		client_complain("warning: this changes the path of the volume from %s to "
				"%s; the application finds its files only at the new "
				"path, and nothing that it writes to %s is kept",
				current, clean, current);
	return 0;
}

/* ---- update --reset ---- */

/* @name is an option, with or without its dashes, or a field. */
static const struct setting *find(const char *name)
{
	name += strspn(name, "-");
	for (const struct setting *s = settings; s < settings + JSL_COUNT(settings); s++)
		if (strcmp(s->field, name) == 0 ||
		    (s->option != NULL && strcmp(s->option, name) == 0))
			return s;
	return NULL;
}

/* Why @request cannot reset @s, or NULL. */
static const char *refusal_of_reset(const json_t *request, const struct setting *s)
{
	if (strcmp(s->field, "env") == 0)
		return "remove each variable with --remove-env VAR";
	if (strcmp(s->field, "owner") == 0)
		return "a function always has an owner; change it with --owner";
	if (value_in(request, s) != NULL && !json_is_null(value_in(request, s)))
		return "this command also gives the setting a value";
	return NULL;
}

static int refuse_unknown_reset(const char *name)
{
	struct jsl_nearest nearest = {.word = name + strspn(name, "-")};

	for (const struct setting *s = settings; s < settings + JSL_COUNT(settings); s++)
		jsl_nearest_offer(&nearest, s->option != NULL ? s->option : s->field);
	if (nearest.name != NULL)
		client_complain("--reset %s: there is no such setting; did you mean %s?",
				name, nearest.name);
	else
		client_complain("--reset %s: there is no such setting; name an option of "
				"deploy, such as memory-mb, or args",
				name);
	return CLIENT_EXIT_USAGE;
}

int client_settings_add_resets(json_t *request, const struct client_line *line)
{
	const json_t *names = client_option(line, "reset");

	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		const struct setting *s = find(name);
		const char *refusal;

		if (s == NULL)
			return refuse_unknown_reset(name);
		refusal = refusal_of_reset(request, s);
		if (refusal != NULL) {
			client_complain("--reset %s: %s", name, refusal);
			return CLIENT_EXIT_USAGE;
		}
		if (s->is_limit && json_object_get(request, "limits") == NULL)
			json_object_set_new(request, "limits", json_object());
		json_object_set_new(s->is_limit ? json_object_get(request, "limits")
						: request,
				    s->field, json_null());
	}
	return 0;
}

void client_settings_list(void)
{
	for (const struct setting *s = settings; s < settings + JSL_COUNT(settings); s++)
		if (refusal_of_reset(NULL, s) == NULL)
			puts(s->option != NULL ? s->option : s->field);
}

/* ---- what deploy resets ---- */

static bool is_in_use(const struct setting *s, const json_t *value)
{
	/* The cluster stores the class that it has found, and searches new code again. */
	if (strcmp(s->field, "handler") == 0 && json_is_string(value))
		return strstr(json_string_value(value), "::") != NULL;
	if (json_is_array(value))
		return json_array_size(value) > 0;
	if (s->is_on_by_default)
		return json_is_false(value);
	return value != NULL && !json_is_false(value);
}

/* The value as it follows its option (given). It is empty for true and for files. */
static char *argument_of(const json_t *value)
{
	if (json_is_string(value))
		return client_format(" %s", json_string_value(value));
	if (json_is_number(value))
		return client_format(" %.12g", json_number_value(value));
	return client_format("%s", json_is_false(value) ? "=no" : "");
}

static void print_option(const char *option, const json_t *value)
{
	jsl_autofree char *argument = argument_of(value);

	client_complain("deploy resets --%s%s", option, argument);
}

static void print_reset(const struct setting *s, const json_t *value)
{
	if (s->option == NULL)
		client_complain("deploy resets the stored %s", s->field);
	else if (!json_is_string(json_array_get(value, 0)))
		print_option(s->option, value);
	else
		for (size_t i = 0; i < json_array_size(value); i++)
			print_option(s->option, json_array_get(value, i));
}

size_t client_settings_print_resets(const json_t *stored, const json_t *request)
{
	size_t n = 0;

	for (const struct setting *s = settings; s < settings + JSL_COUNT(settings);
	     s++) {
		const json_t *value = value_in(stored, s);

		if (s->is_shared || !is_in_use(s, value) || value_in(request, s) != NULL)
			continue;
		print_reset(s, value);
		n++;
	}
	return n;
}
