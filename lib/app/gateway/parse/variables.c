/* SPDX-License-Identifier: BSD-2-Clause */
/* The variables of a request; see variables.h. */

#include "config.h"

#include <fnmatch.h>
#include <string.h>

#include "app/gateway/parse/variables.h"
#include "app/store/model/settings.h"
#include "base/util.h"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_"

#define OF_SERVERS "jsl sets it for a server; choose another name"
#define OF_LAMBDA  "jsl sets it for a handler of Lambda; choose another name"
#define TOO_LATE   "the JVM runs before it gets the variables; "
#define NO_OPTIONS "secret values must stay off command lines; " JSL_VARIABLES_USE_OPTIONS

/*
 * The first match counts, and NULL allows a name. A function may also replace AWS_REGION
 * and AWS_DEFAULT_REGION, to reach AWS's services.
 */
static const struct {
	const char *pattern, *why;
} reserved[] = {
	{"PORT", OF_SERVERS},
	{"SERVER_PORT", OF_SERVERS},
	{"QUARKUS_HTTP_PORT", OF_SERVERS},
	{"MICRONAUT_SERVER_PORT", OF_SERVERS},
	{"K_SERVICE", OF_SERVERS},
	{"K_REVISION", OF_SERVERS},
	{"_HANDLER", OF_LAMBDA},
	{"AWS_EXECUTION_ENV", OF_LAMBDA},
	{"AWS_LAMBDA_LOG_FORMAT", NULL},
	{"AWS_LAMBDA_LOG_LEVEL", NULL},
	{"AWS_LAMBDA_*", OF_LAMBDA},
	{"LAMBDA_TASK_ROOT", OF_LAMBDA},
	{"HOME", "jsl sets it to /tmp; choose another name"},
	{"LANG", TOO_LATE "call Locale.setDefault()"},
	{"LC_ALL", TOO_LATE "call Locale.setDefault()"},
	{"JAVA_TOOL_OPTIONS", NO_OPTIONS},
	{"JDK_JAVA_OPTIONS", NO_OPTIONS},
	{"_JAVA_OPTIONS", NO_OPTIONS},
	{"CLASSPATH", TOO_LATE "use the field jars"},
	{"LD_LIBRARY_PATH", TOO_LATE "call System.load() with a path"},
	{"LD_PRELOAD", TOO_LATE "call System.load() with a path"},
};

static const char *why_reserved(const char *name)
{
	for (size_t i = 0; i < JSL_COUNT(reserved); i++)
		if (fnmatch(reserved[i].pattern, name, 0) == 0)
			return reserved[i].why;
	return NULL;
}

bool jsl_variables_is_for_scripts(const char *name)
{
	return strcmp(name, "JAVA_OPTS") == 0 || strcmp(name, "JAVA_OPTIONS") == 0 ||
	       strcmp(name, "JVM_OPTS") == 0;
}

/* @name has @len bytes before its last NUL. */
static bool check_syntax(struct jsl_reader *r, const char *name, size_t len)
{
	size_t sound = strspn(name, LETTERS) > 0 ? strspn(name, LETTERS "0123456789") : 0;

	if (len > 0 && sound == len && len <= JSL_VARIABLES_NAME_MAX)
		return true;
	return jsl_reader_refuse(r, 400,
				 "env: the name '%.*s%s' must be 1 to %d letters, digits "
				 "or '_', and must not begin with a digit",
				 (int)jsl_min(sound, JSL_VARIABLES_NAME_MAX), name,
				 len > 0 ? "..." : "", JSL_VARIABLES_NAME_MAX);
}

static bool check_name(struct jsl_reader *r, const Store__Variables *env,
		       const char *name)
{
	const char *why = why_reserved(name);

	if (why != NULL)
		return jsl_reader_refuse(r, 400, "env.%s cannot be set: %s", name, why);
	for (size_t i = 0; i < env->n_of; i++)
		if (strcmp(env->of[i]->name, name) == 0)
			return jsl_reader_refuse(r, 400, "env.%s must be given once",
						 name);
	return env->n_of < JSL_VARIABLES_CHANGES_MAX ||
	       jsl_reader_refuse(r, 413, "%s", JSL_STORE_ENV_TOO_LARGE);
}

Store__Variable *jsl_variables_add(struct jsl_reader *r, Store__Variables *env,
				   struct jsl_bytes name)
{
	Store__Variable *variable = jsl_reader_message(r, &store__variable__descriptor);
	char *text = jsl_reader_copy(r, name);

	if (env->of == NULL)
		env->of = jsl_reader_alloc(r, sizeof(void *) * JSL_VARIABLES_CHANGES_MAX);
	if (variable == NULL || text == NULL || env->of == NULL ||
	    !check_syntax(r, text, name.len) || !check_name(r, env, text))
		return NULL;
	variable->name = text;
	jsl_settings_mark_variable(env, text);
	env->of[env->n_of++] = variable;
	return variable;
}

bool jsl_variables_set(struct jsl_reader *r, Store__Variable *variable,
		       struct jsl_bytes value)
{
	if (value.len > JSL_SPEC_VARIABLES_BYTES_MAX)
		return jsl_reader_refuse(r, 413, "%s", JSL_STORE_ENV_TOO_LARGE);
	if (memchr(value.data, '\0', value.len) != NULL)
		return jsl_reader_refuse(
			r, 400, "env.%s must have no NUL; encode binary data in base64",
			variable->name);
	variable->value = jsl_reader_copy(r, value);
	return variable->value != NULL;
}
