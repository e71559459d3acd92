/* SPDX-License-Identifier: BSD-2-Clause */
/* Tolerant accessors for JSON values; see json.h. */

#include "config.h"

#include "app/client/base/base64.h"
#include "app/client/base/json.h"

struct jsl_bytes client_get_bytes(const json_t *object, const char *key,
				  const char *key_base64, char **ret_memory)
{
	const json_t *text = json_object_get(object, key);
	const json_t *base64 = json_object_get(object, key_base64);
	size_t len;

	if (json_is_string(base64) &&
	    client_base64_decode(json_string_value(base64), json_string_length(base64),
				 ret_memory, &len) == 0)
		return (struct jsl_bytes){*ret_memory, len};
	return (struct jsl_bytes){json_string_value(text), json_string_length(text)};
}

const char *client_string(const json_t *object, const char *key, const char *other)
{
	const char *value = json_string_value(json_object_get(object, key));

	return value != NULL ? value : other;
}

const char *client_id_text(const json_t *id, char text[CLIENT_ID_MAX])
{
	if (json_is_string(id))
		return json_string_value(id);
	snprintf(text, CLIENT_ID_MAX, "%lld", (long long)json_integer_value(id));
	return text;
}
