/* SPDX-License-Identifier: BSD-2-Clause */
/* The manifest of a jar; see manifest.h. */

#include "config.h"

#include <curl/curl.h>
#include <string.h>
#include <strings.h>

#include "app/client/base/print.h"
#include "app/client/input/manifest.h"
#include "app/client/input/zip_reader.h"
#include "app/project/paths.h"
#include "base/cleanup.h"

#define MAIN_SECTION_MAX (1u << 20) /* bytes */

/* The main section (given), with one attribute on each line and LF between them. */
static char *unfold(struct jsl_bytes text)
{
	const char *in = text.data;
	char *out = client_alloc(text.len + 1);
	bool begins_line = true;
	size_t n = 0;

	for (size_t i = 0; i < text.len; i++) {
		bool ends_line = in[i] == '\r' || in[i] == '\n';

		if (in[i] == '\n' && i > 0 && in[i - 1] == '\r')
			continue;
		if (begins_line && ends_line)
			break;
		if (ends_line)
			out[n++] = '\n';
		else if (begins_line && in[i] == ' ' && n > 0)
			n--;
		else
			out[n++] = in[i];
		begins_line = ends_line;
	}
	out[n] = '\0';
	return out;
}

static void set_class_path(json_t *entries, char *value)
{
	const char *url;

	json_array_clear(entries);
	while ((url = strsep(&value, " \t")) != NULL) {
		char *path = curl_easy_unescape(NULL, url, 0, NULL);

		if (path != NULL && *path != '\0')
			json_array_append_new(entries, json_string_nocheck(path));
		curl_free(path);
	}
}

/* The unpacker has the same names; see BootJar.java. */
static void set_main_class(struct client_manifest *m, const char *value)
{
	const char *name = value != NULL ? value + strspn(value, " ") : "";

	m->has_main_class = true;
	m->has_boot_launcher =
		strcmp(name, "org.springframework.boot.loader.JarLauncher") == 0 ||
		strcmp(name, "org.springframework.boot.loader.launch.JarLauncher") == 0;
}

struct client_manifest client_manifest_parse(struct jsl_bytes text)
{
	struct client_manifest m = {.class_path = json_array()};
	jsl_autofree char *section = unfold(text);
	char *rest = section, *line;

	while ((line = strsep(&rest, "\n")) != NULL) {
		const char *name = strsep(&line, ":");

		if (strcasecmp(name, "Main-Class") == 0)
			set_main_class(&m, line);
		else if (strcasecmp(name, "Class-Path") == 0)
			set_class_path(m.class_path, line);
	}
	return m;
}

struct client_manifest client_manifest_read(const char *jar)
{
	jsl_autofree char *text = client_alloc(MAIN_SECTION_MAX);
	zip_file_t *file = NULL;
	zip_int64_t len = 0;
	zip_t *zip = client_zip_open(jar);

	if (zip != NULL)
		file = zip_fopen(zip, "META-INF/MANIFEST.MF", ZIP_FL_NOCASE);
	if (file != NULL) {
		len = zip_fread(file, text, MAIN_SECTION_MAX);
		(void)zip_fclose(file);
	}
	if (zip != NULL)
		zip_discard(zip);
	return client_manifest_parse((struct jsl_bytes){text, len > 0 ? (size_t)len : 0});
}

bool client_jar_is_complete(const char *jar)
{
	zip_t *zip = client_zip_open(jar);

	if (zip == NULL)
		return false;
	zip_discard(zip);
	return true;
}

void client_manifest_deinit(struct client_manifest *m)
{
	json_decref(m->class_path);
}

char *client_class_path_resolve(const char *from, const char *entry)
{
	int dir_len = (int)(basename(from) - from);
	jsl_autofree char *path = client_format("%.*s%s", dir_len, from, entry);

	if (entry[0] == '/' || strchr(entry, ':') != NULL ||
	    !jsl_project_path_simplify(path))
		return NULL;
	return jsl_steal(&path);
}
