/* SPDX-License-Identifier: BSD-2-Clause */
/* A file of variables as JSON; see dotenv.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/print.h"
#include "app/client/input/dotenv.h"
#include "app/client/input/text.h"
#include "base/cleanup.h"
#include "text/dotenv.h"

/* Returns false if the name or the value is not UTF-8. */
static bool set_variable(json_t *env, struct jsl_bytes name, struct jsl_bytes value)
{
	jsl_autofree char *key =
		client_format("%.*s", (int)name.len, (const char *)name.data);

	return json_object_set_new(env, key, json_stringn(value.data, value.len)) == 0;
}

const char *client_dotenv_parse(json_t *env, json_t *unexpanded, struct jsl_bytes text,
				size_t *ret_line)
{
	jsl_autofree char *copy = client_with_unix_lines(text);
	struct jsl_dotenv r = {.at = copy, .line = 1};
	struct jsl_dotenv_entry e;

	*ret_line = 1;
	if (text.len > 0 && memchr(text.data, '\0', text.len) != NULL)
		return "the file has NUL bytes: save it as UTF-8";
	while (jsl_dotenv_next(&r, &e)) {
		*ret_line = e.line;
		if (e.error != NULL)
			return e.error;
		if (!set_variable(env, e.name, e.value))
			return "this variable is not UTF-8: save the file as UTF-8";
		if (r.has_reference)
			json_array_append_new(unexpanded,
					      json_integer((json_int_t)e.line));
	}
	return NULL;
}
