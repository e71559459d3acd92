/* SPDX-License-Identifier: BSD-2-Clause */
/* The options and the environment of an application; see launch.h. */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "runner/box/box_proto.h"
#include "runner/jvm/launch.h"
#include "spec/jvm_options.h"

#define STACK_OPTION "-Xss"

enum { STACK_MB_MAX = 16 }; /* with larger stacks, fewer threads fit into RLIMIT_DATA */

_Static_assert(JSL_BOX_VARIABLES_MAX == JSL_SPEC_VARIABLES_MAX,
	       "jsl-box must have room for all variables");

/** Convert a size like "512k" to MB, rounding up. Java rejects a malformed size. */
static uint32_t stack_mb_of(const char *size)
{
	static const char units[] = "kmg";
	char *end;
	uint64_t bytes = jsl_min(strtoull(size, &end, 10), UINT32_MAX);
	const char *unit = memchr(units, tolower((unsigned char)*end), strlen(units));

	if (unit != NULL)
		bytes <<= 10 * (unit - units + 1);
	return (uint32_t)jsl_min((bytes + (1 << 20) - 1) >> 20, STACK_MB_MAX);
}

/** The Parallel collector chooses its own ratios. */
static bool sets_free_ratio(const char *option)
{
	return fnmatch("-XX:M??HeapFreeRatio=*", option, 0) == 0 ||
	       strcmp(option, "-XX:+UseParallelGC") == 0;
}

static int copy_options(struct jsl_runner__launch *l, const struct jsl_spec *spec)
{
	size_t n = 0, len;

	for (size_t i = 0; i < spec->n_jvm_options; i++) {
		const char *option = spec->jvm_options[i];

		if (jsl_jvm_option_agent(option, &len) != NULL)
			continue;
		l->has_collector |= jsl_jvm_option_is_collector(option);
		l->lacks_c1 |= strcmp(option, "-XX:-TieredCompilation") == 0;
		l->has_free_ratio |= sets_free_ratio(option);
		if (strncmp(option, STACK_OPTION, strlen(STACK_OPTION)) == 0)
			l->stack_mb = stack_mb_of(option + strlen(STACK_OPTION));
		l->options[n] = strdup(option);
		if (l->options[n++] == NULL)
			return -ENOMEM;
	}
	return 0;
}

/** These would bypass the allowlist of options, so only System.getenv() gets them. */
static bool controls_java(const char *name)
{
	static const char *const patterns[] = {"JAVA_TOOL_OPTIONS", "JDK_*", "_JAVA_*",
					       "LD_*", "GLIBC_TUNABLES"};

	for (size_t i = 0; i < JSL_COUNT(patterns); i++)
		if (fnmatch(patterns[i], name, 0) == 0)
			return true;
	return false;
}

static int copy_environment(struct jsl_runner__launch *l, const struct jsl_spec *spec)
{
	FILE *out = open_memstream(&l->environment, &l->environment_len);

	if (out == NULL)
		return -ENOMEM;
	for (size_t i = 0; spec->compile_only == 0 && i < spec->n_env; i++) {
		const struct jsl_variable *v = &spec->env[i];

		if (!controls_java(v->name))
			fprintf(out, "%s=%s%c", v->name, v->value != NULL ? v->value : "",
				'\0');
	}
	return fclose(out) != 0 ? -ENOMEM : 0;
}

int jsl_runner__launch_new(struct jsl_runner__launch **ret_launch,
			   const struct jsl_spec *spec, uint64_t id)
{
	struct jsl_runner__launch *l = calloc(1, sizeof(*l));

	if (l == NULL || copy_options(l, spec) != 0 || copy_environment(l, spec) != 0) {
		jsl_runner__launch_free(l);
		return -ENOMEM;
	}
	l->id = id;
	l->owner = spec->collect_owner;
	l->native = spec->native != 0;
	*ret_launch = l;
	return 0;
}

void jsl_runner__launch_free(struct jsl_runner__launch *l)
{
	if (l == NULL)
		return;
	for (char **option = l->options; *option != NULL; option++)
		free(*option);
	free(l->environment);
	free(l);
}
