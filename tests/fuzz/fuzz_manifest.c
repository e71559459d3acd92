/* SPDX-License-Identifier: BSD-2-Clause */
/* Parses the input as a manifest. No entry of its Class-Path may leave the directory. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/input/manifest.h"
#include "fuzz.h"

static void check_parts(char *path)
{
	const char *part;

	while ((part = strsep(&path, "/")) != NULL)
		MUST(part[0] != '\0' && strcmp(part, ".") != 0 &&
		     strcmp(part, "..") != 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	client_automanifest struct client_manifest m =
		client_manifest_parse((struct jsl_bytes){data, size});

	for (size_t i = 0; i < json_array_size(m.class_path); i++) {
		char *path = client_class_path_resolve(
			"lib/a.jar", json_string_value(json_array_get(m.class_path, i)));

		if (path != NULL && path[0] != '\0')
			check_parts(path);
		free(path);
	}
	return 0;
}
