/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as the headers of a handler's answer, and as a cursor of logs. Each
 * header must become one line at most, and none may frame the answer or pose as jsl's.
 */

#include "config.h"

#include <string.h>
#include <strings.h>

#include "app/gateway/functions/log_merge.h"
#include "app/gateway/invoke/headers.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "fuzz.h"

static bool begins(const char *line, const char *start)
{
	return strncasecmp(line, start, strlen(start)) == 0;
}

static void check_line(const char *line, unsigned int flags)
{
	static const char *const forbidden[] = {"Content-Length:",
						"Transfer-Encoding:",
						"Connection:",
						"JSL-",
						"X-Accel-",
						" ",
						"\t",
						":"};

	MUST(strchr(line, ':') != NULL && strpbrk(line, "\r\n") == NULL);
	for (size_t i = 0; i < JSL_COUNT(forbidden); i++)
		MUST(!begins(line, forbidden[i]));
	if (!begins(line, "Set-Cookie:"))
		return;
	MUST((flags & JSL_HEADERS_OWN_HOST) != 0);
	for (const char *at = line; (at = strchr(at, ';')) != NULL; at++)
		MUST(!begins(at + 1 + strspn(at + 1, " \t"), "Domain="));
}

static void check_headers(struct jsl_bytes pairs, unsigned int flags)
{
	static struct jsl_headers_out out;

	if (jsl_headers_out(pairs, flags, &out) != NULL)
		return;
	MUST(out.len <= sizeof(out.lines) && memchr(out.lines, '\0', out.len) == NULL);
	for (char *line = out.lines, *end; line < out.lines + out.len; line = end + 2) {
		end = memmem(line, (size_t)(out.lines + out.len - line), "\r\n", 2);
		MUST(end != NULL);
		*end = '\0';
		check_line(line, flags);
	}
}

static void check_cursor(const char *text)
{
	struct jsl_log_cursor first, second;
	char written[JSL_LOG_CURSOR_MAX];

	if (!jsl_log_cursor_parse(text, &first))
		return;
	jsl_log_cursor_format(&first, written);
	MUST(jsl_log_cursor_parse(written, &second) && first.n == second.n);
	MUST(memcmp(first.of, second.of, first.n * sizeof(first.of[0])) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *text = strndup(size > 0 ? (const char *)data : "", size);

	MUST(text != NULL);
	check_cursor(text);
	check_headers((struct jsl_bytes){data, size}, JSL_HEADERS_NO_CORS);
	check_headers((struct jsl_bytes){data, size}, JSL_HEADERS_OWN_HOST);
	return 0;
}
