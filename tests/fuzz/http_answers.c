/* SPDX-License-Identifier: BSD-2-Clause */
/* Checks a gateway's answers; see http_answers.h. */

#include "config.h"

#include <jansson.h>
#include <string.h>

#include "fuzz.h"
#include "http_answers.h"

struct head {
	long status;
	size_t length; /* SIZE_MAX: unknown */
	bool json, problem;
};

static bool begins(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

static void read_header(struct head *h, char *value)
{
	const char *name = strsep(&value, ":");

	MUST(value != NULL && name[0] != '\0' && strchr(name, ' ') == NULL);
	if (strcmp(name, "Content-Length") == 0) {
		MUST(h->length == SIZE_MAX);
		h->length = strtoul(value, NULL, 10);
	} else if (strcmp(name, "Content-Type") == 0) {
		h->problem = begins(value, " application/problem+json");
		h->json = h->problem || begins(value, " application/json");
	} else if (strcmp(name, "Access-Control-Allow-Origin") == 0) {
		MUST(strcmp(value, " " FUZZ_ORIGIN) == 0);
	}
}

static char *next_line(char **rest)
{
	char *line = strsep(rest, "\r");

	MUST(*rest != NULL && **rest == '\n' && strchr(line, '\n') == NULL);
	++*rest;
	return line;
}

static struct head read_head(char **rest)
{
	struct head h = {.length = SIZE_MAX};
	char *line = next_line(rest);

	MUST(begins(line, "HTTP/1.1 ") || begins(line, "HTTP/1.0 "));
	h.status = strtol(line + strlen("HTTP/1.1 "), NULL, 10);
	MUST(h.status >= 100 && h.status <= 504);
	while (*(line = next_line(rest)) != '\0')
		read_header(&h, line);
	if (h.status == 100 || h.status == 204 || h.status == 304)
		h.length = 0;
	return h;
}

static void check_json(struct head h, const char *body)
{
	json_auto_t *json =
		json_loadb(body, h.length, JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, NULL);

	MUST(json != NULL);
	if (!h.problem)
		return;
	MUST(json_integer_value(json_object_get(json, "status")) == h.status);
	MUST(json_is_string(json_object_get(json, "code")));
}

void check_http_answers(char *text, size_t len, bool bodies)
{
	const char *end = text + len;

	while (memmem(text, (size_t)(end - text), "\r\n\r\n", 4) != NULL) {
		struct head h = read_head(&text);

		if (!bodies || h.length > (size_t)(end - text))
			return;
		if (h.json)
			check_json(h, text);
		text += h.length;
	}
}
