/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The environment of java (rule 7). The variables of an application arrive in a file in
 * memory, so they are on no command line and cannot affect bubblewrap or jsl-box.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

enum { DEFAULTS = 3, VARIABLES_MAX = DEFAULTS + JSL_BOX_VARIABLES_MAX };

/** Add @variable to @env, or replace the variable with the same name. */
static void set(const char **env, const char *variable)
{
	size_t len = strcspn(variable, "=") + 1, i = 0;

	while (env[i] != NULL && strncmp(env[i], variable, len) != 0)
		i++;
	if (i == VARIABLES_MAX)
		box_die("environment", E2BIG);
	env[i] = variable;
}

static void read_variables(const char **env)
{
	struct stat st;
	const char *text;

	if (fstat(JSL_BOX_FD_ENVIRONMENT, &st) < 0)
		box_die("environment", errno);
	if (st.st_size == 0)
		return;
	text = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE,
		    JSL_BOX_FD_ENVIRONMENT, 0);
	if (text == MAP_FAILED)
		box_die("environment", errno);
	for (const char *at = text; at < text + st.st_size; at += strlen(at) + 1)
		set(env, at);
}

char *const *box_environment(const struct box_opts *o)
{
	static const char *env[VARIABLES_MAX + 1] = {"LC_ALL=C.UTF-8", "TZ=UTC",
						     "HOME=/tmp"};

	if (o->application)
		read_variables(env);
	return (char *const *)env;
}
