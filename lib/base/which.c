/* SPDX-License-Identifier: BSD-2-Clause */
/* The search for a program; see which.h. */

#include "config.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/which.h"

char *jsl_which(const char *program)
{
	const char *path = getenv("PATH");
	char full[PATH_MAX];

	if (path == NULL || *path == '\0')
		path = "/usr/local/bin:/usr/bin:/bin";
	while (*path != '\0') {
		size_t len = strcspn(path, ":");
		int n = snprintf(full, sizeof(full), "%.*s/%s", (int)len, path, program);

		if (len > 0 && n > 0 && (size_t)n < sizeof(full) &&
		    access(full, X_OK) == 0)
			return realpath(full, NULL);
		path += len + (path[len] == ':');
	}
	return NULL;
}
