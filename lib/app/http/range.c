/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The header Range with one range of bytes (RFC 9110, 14.1.2). A server may ignore the
 * header, so any other value selects the whole file.
 */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/http/http_int.h"

/* Returns false if there is no digit. A number that is too large becomes the largest. */
static bool take_number(const char **text, uint64_t *ret_n)
{
	size_t digits = strspn(*text, "0123456789");

	if (digits > 0)
		*ret_n = strtoull(*text, NULL, 10);
	*text += digits;
	return digits > 0;
}

struct jsl_http_range jsl_http__range(const char *value, uint64_t size)
{
	static const char unit[] = "bytes=";
	const struct jsl_http_range whole = {200, 0, size};
	uint64_t first = 0, last = UINT64_MAX;
	bool has_first, has_last;

	if (value == NULL || strncasecmp(value, unit, strlen(unit)) != 0)
		return whole;
	value += strlen(unit);
	has_first = take_number(&value, &first);
	if (*value++ != '-')
		return whole;
	has_last = take_number(&value, &last);
	if (*value != '\0' || last < first || (!has_first && (!has_last || size == 0)))
		return whole;
	if (!has_first) {
		first = last < size ? size - last : 0;
		last = UINT64_MAX;
	}
	if (first >= size)
		return (struct jsl_http_range){416, 0, 0};
	return (struct jsl_http_range){206, first,
				       (last < size ? last + 1 : size) - first};
}

/* HEAD has no ranges. */
struct jsl_http_range jsl_http_range(const struct jsl_http_req *req, uint64_t size,
				     const char *etag)
{
	const char *condition = jsl_http_header(req, "If-Range");
	bool applies =
		condition == NULL || (etag != NULL && strcmp(condition, etag) == 0);

	return jsl_http__range(
		applies && !req->head.is_head ? jsl_http_header(req, "Range") : NULL,
		size);
}

void jsl_http_set_range(struct jsl_http_req *req, struct jsl_http_range part,
			uint64_t size)
{
	char text[72];

	if (part.status == 200)
		return;
	if (part.status == 206)
		snprintf(text, sizeof(text), "bytes %" PRIu64 "-%" PRIu64 "/%" PRIu64,
			 part.first, part.first + part.len - 1, size);
	else
		snprintf(text, sizeof(text), "bytes */%" PRIu64, size);
	jsl_http_set(req, "Content-Range", text);
}
