/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as a job in JSON, and writes it as a report of JUnit. The report must
 * be well-formed XML 1.0, and must show a failure if the job has failed.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/output/junit_xml.h"
#include "base/cleanup.h"
#include "base/utf8.h"
#include "fuzz.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyz-"

static bool skip(const char **at, const char *word)
{
	if (strncmp(*at, word, strlen(word)) != 0)
		return false;
	*at += strlen(word);
	return true;
}

/* Skips characters and references, up to one of @ends. */
static void skip_text(const char **at, const char *ends)
{
	while (strchr(ends, **at) == NULL) {
		if (skip(at, "&lt;") || skip(at, "&gt;") || skip(at, "&amp;") ||
		    skip(at, "&#9;") || skip(at, "&#10;") || skip(at, "&#13;") ||
		    skip(at, "&#34;"))
			continue;
		MUST(strchr("<>&", **at) == NULL);
		MUST((uint8_t)(*at)[0] >= ' ' || **at == '\n' || **at == '\t');
		MUST(!skip(at, "\xef\xbf\xbe") && !skip(at, "\xef\xbf\xbf"));
		++*at;
	}
}

/* NOLINTNEXTLINE(misc-no-recursion): a report has four levels */
static void skip_element(const char **at)
{
	jsl_autofree char *name = NULL;

	MUST(skip(at, "<"));
	name = strndup(*at, strspn(*at, LETTERS));
	MUST(name != NULL && *name != '\0' && skip(at, name));
	while (skip(at, " ")) {
		*at += strspn(*at, LETTERS);
		MUST(skip(at, "=\""));
		skip_text(at, "\"");
		MUST(skip(at, "\""));
	}
	if (skip(at, "/>"))
		return;
	MUST(skip(at, ">"));
	for (skip_text(at, "<"); !skip(at, "</"); skip_text(at, "<"))
		skip_element(at);
	MUST(skip(at, name) && skip(at, ">"));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	json_auto_t *job = json_loadb((const char *)data, size, JSON_ALLOW_NUL, NULL);
	jsl_autofree char *report = NULL;
	const char *status, *at;
	size_t len;
	FILE *file;

	if (job == NULL)
		return 0;
	file = open_memstream(&report, &len);
	MUST(file != NULL);
	client_junit_xml(file, job);
	MUST(fclose(file) == 0 && jsl_utf8_is_valid((struct jsl_bytes){report, len}));
	at = report;
	MUST(skip(&at, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"));
	skip_element(&at);
	MUST(skip(&at, "\n") && at == report + len);
	status = client_string(job, "status", "");
	if (strcmp(status, "ok") != 0 && strcmp(status, "skipped") != 0)
		MUST(strstr(report, "<failure ") != NULL ||
		     strstr(report, "<error ") != NULL);
	return 0;
}
