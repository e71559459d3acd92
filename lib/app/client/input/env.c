/* SPDX-License-Identifier: BSD-2-Clause */
/* The variables of a function; see env.h. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/input/dotenv.h"
#include "app/client/input/env.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"
#include "text/credential.h"

#define FILE_MAX (1u << 20)

/* In "VAR VALUE", without the equals sign, the second word is a secret. */
static bool looks_like_a_name(const char *word)
{
	return word[strspn(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_")] == '\0';
}

int client_env_add_word(json_t *env, const char *word)
{
	size_t len = strcspn(word, "=");
	jsl_autofree char *name = client_format("%.*s", (int)len, word);
	const char *value = word[len] == '=' ? word + len + 1 : getenv(name);

	if (value == NULL && !looks_like_a_name(name))
		client_complain("a variable has no value: export it, or write VAR=VALUE "
				"without spaces");
	else if (value == NULL)
		client_complain(
			"the variable %s has no value: export it, or write %s=VALUE",
			name, name);
	else if (json_object_set_new(env, name, json_string(value)) != 0)
		client_complain("the variable %s must be text in UTF-8", name);
	else
		return 0;
	return CLIENT_EXIT_USAGE;
}

int client_env_add_removal(json_t *env, const char *name)
{
	if (strchr(name, '=') == NULL && json_object_set_new(env, name, json_null()) == 0)
		return 0;
	client_complain(
		"--delete and --remove-env take the names of variables, without values");
	return CLIENT_EXIT_USAGE;
}

static int add_text(json_t *env, const char *path, struct jsl_bytes text)
{
	char *converted = client_decode(&text);
	json_auto_t *unexpanded = json_array();
	size_t line;
	const char *error = client_dotenv_parse(env, unexpanded, text, &line);

	free(converted);
	for (size_t i = 0; error == NULL && i < json_array_size(unexpanded); i++)
		client_complain(
			"warning: %s:%lld: ${...} is not expanded; write the full "
			"value, or use single quotes if you mean it literally",
			path,
			(long long)json_integer_value(json_array_get(unexpanded, i)));
	if (error == NULL)
		return 0;
	client_complain("%s:%zu: %s", path, line, error);
	return CLIENT_EXIT_USAGE;
}

static int add_file(json_t *env, const char *path)
{
	jsl_autofree char *data = NULL;
	size_t len = 0;

	if (strchr(path, '=') != NULL && jsl_credential_path(path, NULL) == NULL)
		return client_usage("--env-file takes the name of a file, not VAR=VALUE");
	if (client_input_read(path, "a file of variables", FILE_MAX, &data, &len) != 0)
		return CLIENT_EXIT_USAGE;
	return add_text(env, client_input_name(path), (struct jsl_bytes){data, len});
}

int client_env_add_options(json_t *env, const struct client_line *line)
{
	const json_t *files = client_option(line, "env-file");
	const json_t *words = client_option(line, "env");
	const json_t *removals = client_option(line, "remove-env");
	int r = 0;

	for (size_t i = 0; r == 0 && i < json_array_size(files); i++)
		r = add_file(env, json_string_value(json_array_get(files, i)));
	for (size_t i = 0; r == 0 && i < json_array_size(words); i++)
		r = client_env_add_word(env, json_string_value(json_array_get(words, i)));
	for (size_t i = 0; r == 0 && i < json_array_size(removals); i++)
		r = client_env_add_removal(
			env, json_string_value(json_array_get(removals, i)));
	return r;
}
