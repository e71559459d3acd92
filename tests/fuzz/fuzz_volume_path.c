/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as the path of a file in a volume (V13), and as the path at which an
 * instance sees its volume. A file must lie inside the volume, and a volume must not hide
 * the directories of the sandbox. Cleaning must keep all names, and be final.
 */

#include "config.h"

#include <limits.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"
#include "fuzz.h"
#include "spec/volume_path.h"

/* @clean must be the names of @path without ".", with one slash between them. */
static void check_names(const char *path, const char *clean)
{
	jsl_autofree char *copy = strdup(path);
	const char *name, *at = clean;
	char *rest = copy;

	MUST(copy != NULL);
	while ((name = strsep(&rest, "/")) != NULL) {
		size_t len = strlen(name);

		if (len == 0 || strcmp(name, ".") == 0)
			continue;
		MUST(strcmp(name, "..") != 0 && len <= NAME_MAX);
		if (at > clean)
			MUST(*at++ == '/');
		MUST(strncmp(at, name, len) == 0);
		at += len;
	}
	MUST(*at == '\0');
}

static void check_entry(const char *path)
{
	char clean[JSL_VOLUME_ENTRY_SIZE], again[JSL_VOLUME_ENTRY_SIZE];

	if (!jsl_volume_entry_clean(path, clean))
		return;
	check_names(path, clean);
	MUST(jsl_volume_entry_clean(clean, again) && strcmp(clean, again) == 0);
}

static void check_mount(const char *path)
{
	static const char *const needed[] = {"/dev", "/etc", "/jsl", "/proc",
					     "/tmp", "/usr", "/var", "/var/task"};
	char clean[JSL_VOLUME_PATH_SIZE], again[JSL_VOLUME_PATH_SIZE];

	if (jsl_volume_path_check(path) != NULL) {
		MUST(jsl_volume_path_check_new(path) != NULL);
		return;
	}
	jsl_volume_path_clean(path, clean);
	MUST((clean[0] == '/') == (path[0] == '/') && clean[clean[0] == '/'] != '\0');
	check_names(path, clean + (clean[0] == '/'));
	MUST(jsl_utf8_is_valid((struct jsl_bytes){clean, strlen(clean)}));
	MUST(strpbrk(clean, "\n\r\t\x1b") == NULL);
	for (size_t i = 0; i < JSL_COUNT(needed); i++)
		MUST(strcmp(clean, needed[i]) != 0);
	/* The store keeps the clean path, and each node checks that again. */
	if (jsl_volume_path_check_new(path) == NULL)
		MUST(jsl_volume_path_check_new(clean) == NULL);
	jsl_volume_path_clean(clean, again);
	MUST(strcmp(clean, again) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *path = strndup(size > 0 ? (const char *)data : "", size);

	MUST(path != NULL);
	check_entry(path);
	check_mount(path);
	return 0;
}
