/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The URLs and settings of a function; see description.h. Settings have the names of
 * their fields, as in jsl.json, so those of a newer gateway appear too.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/deployment.h"
#include "app/client/output/description.h"
#include "app/client/output/volume.h"
#include "base/cleanup.h"
#include "base/util.h"

#define NAME_COLUMNS 17

/* Code and data are left out, and so is what appears elsewhere in the output. */
static bool is_setting(const char *field)
{
	static const char *const others[] = {
		"source",	"sources",	   "stdin",    "stdin_base64",
		"expected",	"expected_base64", "samples",  "archive",
		"name",		"version",	   "versions", "created",
		"key",		"key_deleted",	   "kind",     "path",
		"host",		"counts",	   "problems", "request",
		"limits",	"statement",	   "deadline", "closed",
		"volume_status"};

	for (size_t i = 0; i < JSL_COUNT(others); i++)
		if (strcmp(field, others[i]) == 0)
			return false;
	return true;
}

/* A file is shown by its name or its hash. */
static char *text_of(const json_t *value)
{
	if (json_is_number(value))
		return client_format("%.12g", json_number_value(value));
	if (json_is_string(value))
		return client_inline(json_string_value(value));
	if (json_is_true(value))
		return client_format("true");
	return client_inline(
		client_string(value, "name", client_string(value, "sha256", "...")));
}

static void print_line(const char *name, const json_t *value, const char *remark)
{
	jsl_autofree char *label = client_inline(name);
	jsl_autofree char *text = text_of(value);

	fprintf(stderr, "%-*s %s%s\n", NAME_COLUMNS, label, text, remark);
}

static void print_setting(const char *name, json_t *value)
{
	const char *key;
	json_t *member;

	if (json_is_array(value) && strcmp(name, "cases") == 0) {
		fprintf(stderr, "%-*s %zu\n", NAME_COLUMNS, name, json_array_size(value));
	} else if (json_is_array(value)) {
		for (size_t i = 0; i < json_array_size(value); i++)
			print_line(i == 0 ? name : "", json_array_get(value, i), "");
	} else if (json_is_object(value)) {
		json_object_foreach(value, key, member)
		{
			jsl_autofree char *path = client_format("%s.%s", name, key);

			print_line(path, member, "");
		}
	} else if (!json_is_null(value) && !json_is_false(value)) {
		print_line(name, value, "");
	}
}

static void print_urls(const struct client *c, const json_t *function)
{
	json_auto_t *urls = client_function_urls(c, function);
	const char *path = client_string(function, "path", NULL);

	/* A program has a URL too, although deploy does not print it. */
	if (json_array_size(urls) == 0 && path != NULL && *path == '/')
		json_array_append_new(
			urls, json_sprintf("%s%s", c->gateway,
					   path + client_ends_with(c->gateway, "/")));
	print_setting("url", urls);
}

static void print_volume(const json_t *volume)
{
	jsl_autofree char *summary = client_volume_summary(volume);
	json_auto_t *text = json_string(summary);

	if (json_is_object(volume))
		print_line("volume_status", text, "");
}

void client_description_print(const struct client *c, json_t *function,
			      json_t *default_limits)
{
	json_t *request = json_object_get(function, "request"), *value;
	json_auto_t *settings = json_copy(function);
	const char *name;

	json_object_update_missing(settings, request);
	json_object_update_missing(settings, json_object_get(function, "limits"));
	json_object_update_missing(settings, json_object_get(request, "limits"));
	fputc('\n', stderr);
	print_urls(c, function);
	json_object_foreach(settings, name, value)
	{
		if (is_setting(name))
			print_setting(name, value);
	}
	print_volume(json_object_get(function, "volume_status"));
	json_object_foreach(default_limits, name, value)
	{
		if (json_object_get(settings, name) == NULL)
			print_line(name, value, " (default)");
	}
}
