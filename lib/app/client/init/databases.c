/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The files that JDBC URLs name; see databases.h. A note never quotes the options of a
 * URL, because they can contain a password.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/init/databases.h"
#include "app/client/init/properties.h"
#include "app/client/init/source.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "spec/volume_path.h"

#define LOST "the database %s is lost whenever an instance stops"

/* The rest of @text after the first of the @n @prefixes that it has, or NULL. */
static const char *after(const char *text, const char *const *prefixes, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (strncmp(text, prefixes[i], strlen(prefixes[i])) == 0)
			return text + strlen(prefixes[i]);
	return NULL;
}

/* The path (given) of the database; NULL if it is in memory, in a jar or on a server. */
static char *file_of(const char *url)
{
	static const char *const drivers[] = {
		"jdbc:derby:",	"jdbc:duckdb:", "jdbc:h2:",
		"jdbc:hsqldb:", "jdbc:sqlite:", "r2dbc:h2:"};
	static const char *const schemes[] = {
		"file://",    "file:",	"directory:", "nio:",
		"nioMapped:", "async:", "split:",     "retry:"};
	const char *path = after(url, drivers, JSL_COUNT(drivers)), *rest;

	if (path == NULL || strstr(path, "mode=memory") != NULL)
		return NULL;
	while ((rest = after(path, schemes, JSL_COUNT(schemes))) != NULL)
		path = rest;
	if (*url == 'r' && *path == '/') /* R2DBC puts a slash before any path */
		path++;
	/* Any other scheme, such as mem: or tcp:, is no file. ${A:b} is a variable. */
	if (strcspn(path, ";?") == 0 || path[strcspn(path, ":;?$")] == ':' ||
	    strncmp(path, "//", 2) == 0)
		return NULL;
	return client_format("%.*s", (int)strcspn(path, ";?"), path);
}

/* Returns false if the directory of @file is unknown, or cannot be a volume. */
static bool get_directory(const char *file, char ret_dir[JSL_VOLUME_PATH_SIZE])
{
	const char *slash = strrchr(file, '/');
	jsl_autofree char *dir =
		client_format("%.*s", slash != NULL ? (int)(slash - file) : 0, file);

	if (jsl_volume_path_check_new(dir) != NULL)
		return false;
	jsl_volume_path_clean(dir, ret_dir);
	return true;
}

/* @dir is NULL if it is unknown. Only the cluster knows the working directory. */
static bool may_be_on(const char *volume, const char *file, const char *dir)
{
	char clean[JSL_VOLUME_PATH_SIZE];

	if (jsl_volume_path_check(volume) != NULL || strchr(file, '$') != NULL)
		return true;
	jsl_volume_path_clean(volume, clean);
	return dir != NULL &&
	       ((*dir == '/') != (*clean == '/') || jsl_volume_path_is_in(dir, clean));
}

static json_t *advice(const char *file, const char *volume)
{
	char dir[JSL_VOLUME_PATH_SIZE];
	bool has_dir = get_directory(file, dir);

	if (volume != NULL && may_be_on(volume, file, has_dir ? dir : NULL))
		return NULL;
	if (volume != NULL)
		return json_sprintf("warning: " LOST
				    ", because it is outside the volume; "
				    "change the path in its URL to %s/%s",
				    file, volume, basename(file));
	if (has_dir)
		return json_sprintf(LOST "; to keep it, add \"volume\": \"%s\"", file,
				    dir);
	if (strchr(file, '$') != NULL)
		return json_sprintf(LOST "; to keep it, set \"volume\" to its directory",
				    file);
	return json_sprintf(LOST
			    "; to keep it, give it a directory of its own: change the "
			    "path in its URL to ./data/%s, and add \"volume\": \"data\"",
			    file, basename(file));
}

static void advise(struct client_plan *p, const char *url)
{
	jsl_autofree char *file = file_of(url);
	json_auto_t *note = NULL;

	if (file != NULL)
		note = advice(file, client_string(p->chosen, "volume", NULL));
	/* Flyway and Liquibase often repeat the URL of the application. */
	for (size_t i = 0; i < json_array_size(p->notes); i++)
		if (json_equal(json_array_get(p->notes, i), note))
			return;
	if (note != NULL)
		json_array_append(p->notes, note);
}

void client_plan_configured_databases(struct client_plan *p, json_t *properties)
{
	const char *key;
	json_t *property;

	json_object_foreach(properties, key, property)
	{
		/* Of the profiles of Quarkus, only %prod applies. It overrides other
		 * keys. */
		if (*key != '%' || client_matches(key, "%prod.*"))
			advise(p, client_property(properties, key, ""));
	}
}

void client_plan_coded_databases(struct client_plan *p, const char *code)
{
	for (const char *at = code; (at = strstr(at, "\"jdbc:")) != NULL;) {
		size_t len = strcspn(++at, "\"\n");
		jsl_autofree char *url = client_format("%.*s", (int)len, at);

		advise(p, url);
		at += len;
	}
}
