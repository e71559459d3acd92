/* SPDX-License-Identifier: BSD-2-Clause */
/* Parses the JSON that agents send, which may contain lone surrogates. */

#include "config.h"

#include <ctype.h>
#include <string.h>

#include "app/client/base/print.h"
#include "app/client/mcp/mcp.h"
#include "base/cleanup.h"

#define ESCAPE_LEN 6 /* of \uD83D */

/* Whether @p begins with the escape of a surrogate whose second digit is in @digits. */
static bool is_surrogate(const char *p, const char *end, const char *digits)
{
	return end - p >= ESCAPE_LEN && p[0] == '\\' && p[1] == 'u' &&
	       (p[2] == 'd' || p[2] == 'D') && p[3] != '\0' &&
	       strchr(digits, p[3]) != NULL && isxdigit((unsigned char)p[4]) &&
	       isxdigit((unsigned char)p[5]);
}

/* Agents that cut a string inside a pair of surrogates send such escapes. */
json_t *mcp_parse(const char *text, size_t len, int *ret_at)
{
	static const char high[] = "89abAB", low[] = "cdefCDEF";
	static const char replacement[ESCAPE_LEN] = {'\\', 'u', 'F', 'F', 'F', 'D'};
	jsl_autofree char *copy = memcpy(client_alloc(len + 1), text, len);
	const char *end = copy + len;
	json_error_t error;
	json_t *value;

	for (size_t i = 0, n; i < len; i += n) {
		char *p = copy + i;

		n = *p == '\\' ? 2 : 1;
		if (is_surrogate(p, end, high) && is_surrogate(p + ESCAPE_LEN, end, low))
			n = ESCAPE_LEN + ESCAPE_LEN;
		else if (is_surrogate(p, end, high) || is_surrogate(p, end, low))
			memcpy(p, replacement, sizeof(replacement));
	}
	value = json_loadb(copy, len, JSON_DECODE_ANY | JSON_ALLOW_NUL, &error);
	*ret_at = error.position;
	return value;
}
