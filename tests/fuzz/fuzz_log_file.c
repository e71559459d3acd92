/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The input as a log file, whose lines a page must take in order; and as the text of a
 * line, whose JSON both jansson and the worker must read back.
 */

#include <jansson.h>

#include "fuzz.h"
#include "app/logs/format.h"
#include "app/logs/page.h"
#include "base/cleanup.h"
#include "base/utf8.h"

#define LAST_SEQ 100

static void scan(struct jsl_bytes file, bool forward)
{
	const Functions__LogsQuery query = FUNCTIONS__LOGS_QUERY__INIT;
	const struct jsl_logs_numbers numbers = {.last_seq = LAST_SEQ};
	jsl_autofree char *content = malloc(file.len);
	struct jsl_logs_page p;

	MUST(content != NULL);
	memcpy(content, file.data, file.len);
	jsl_logs_page_init(&p, &query, &numbers);
	p.forward = forward;
	jsl_logs_page_scan(&p, content, file.len, 0, LAST_SEQ);
	MUST(jsl_logs_page_is_done(&p));
	for (size_t i = 1; i < p.n; i++)
		MUST((p.lines[i - 1]->entry.seq < p.lines[i]->entry.seq) == forward);
	jsl_blob_unref(jsl_logs_page_reply(&p, &numbers));
	jsl_logs_page_deinit(&p);
}

static bool is_same(struct jsl_bytes a, const void *data, size_t len)
{
	return a.len == len && memcmp(a.data, data, len) == 0;
}

static void write_and_read(struct jsl_bytes text)
{
	static char json[JSL_LOGS_ENCODED_MAX];
	static const struct jsl_logs_key key = {"a", 1, 1};
	struct jsl_logs_entry e = {.seq = 1, .text = text};
	struct jsl_logs_line *line = jsl_logs_line_new(&e);
	size_t len = jsl_logs_encode(&key, line, json), clean_len;
	json_auto_t *object = json_loadb(json, len, JSON_ALLOW_NUL, NULL);
	const json_t *read = json_object_get(object, "text");
	jsl_autofree char *clean = NULL;

	MUST(json_is_string(read) && memchr(json, '\n', len) == json + len - 1);
	json[len - 1] = '\0';
	MUST(jsl_logs_decode(json, &e));
	MUST(is_same(e.text, json_string_value(read), json_string_length(read)));
	MUST(jsl_utf8_clean(&line->entry.text, &clean, &clean_len) == 0);
	MUST(is_same(e.text, clean != NULL ? clean : text.data, clean_len));
	jsl_logs_line_unref(line);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct jsl_bytes input = {data, size};

	if (size == 0)
		return 0;
	scan(input, true);
	scan(input, false);
	write_and_read(input);
	return 0;
}
