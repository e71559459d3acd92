/* SPDX-License-Identifier: BSD-2-Clause */
/* The last lines of a candidate; see transcript.h. */

#include <stdlib.h>
#include <string.h>

#include "app/peer/host/transcript.h"
#include "base/cleanup.h"
#include "base/util.h"

struct line {
	struct jsl_list link;
	bool is_error; /* stderr, or a note of the runner */
	size_t len;    /* with the newline */
	char text[];
};

#define line_of(it) jsl_container_of(it, struct line, link)

void transcript_init(struct transcript *t)
{
	*t = (struct transcript){0};
	jsl_list_init(&t->lines);
}

void transcript_clear(struct transcript *t)
{
	jsl_list_foreach_safe (it, &t->lines)
		free(line_of(it));
	transcript_init(t);
}

static void trim(struct transcript *t)
{
	jsl_list_foreach_safe (it, &t->lines) {
		if (t->bytes <= TRANSCRIPT_BYTES_MAX &&
		    t->n_lines <= TRANSCRIPT_LINES_MAX)
			break;
		t->n_lines--;
		t->bytes -= line_of(it)->len;
		t->truncated = true;
		jsl_list_remove(it);
		free(line_of(it));
	}
	t->n_new = jsl_min(t->n_new, t->n_lines);
}

void transcript_add(struct transcript *t, enum jsl_instance_stream stream,
		    struct jsl_bytes text)
{
	const char *prefix = stream == JSL_INSTANCE_NOTE ? "jsl: " : "";
	size_t len = strlen(prefix) + text.len + 1;
	struct line *line = malloc(sizeof(*line) + len);
	char *rest;

	if (line == NULL) {
		t->truncated = true;
		return;
	}
	line->is_error = stream != JSL_INSTANCE_STDOUT;
	line->len = len;
	rest = stpcpy(line->text, prefix);
	if (text.len > 0)
		memcpy(rest, text.data, text.len);
	rest[text.len] = '\n';
	jsl_list_push_back(&t->lines, &line->link);
	t->n_lines++;
	t->n_new++;
	t->bytes += line->len;
	trim(t);
}

char *transcript_take_new(struct transcript *t, size_t *ret_len)
{
	char *text = t->n_new > 0 ? malloc(t->bytes) : NULL;
	size_t index = 0, len = 0;

	if (text == NULL)
		return NULL;
	jsl_list_foreach (it, &t->lines) {
		if (index++ < t->n_lines - t->n_new)
			continue;
		memcpy(text + len, line_of(it)->text, line_of(it)->len);
		len += line_of(it)->len;
	}
	t->n_new = 0;
	*ret_len = len;
	return text;
}

/* Copies the lines of one stream to @to. */
static struct jsl_bytes gather(const struct transcript *t, bool is_error, char *to)
{
	size_t len = 0;

	jsl_list_foreach (it, &t->lines) {
		if (line_of(it)->is_error != is_error)
			continue;
		memcpy(to + len, line_of(it)->text, line_of(it)->len);
		len += line_of(it)->len;
	}
	return (struct jsl_bytes){to, len};
}

struct jsl_blob *transcript_result(const struct transcript *t,
				   const struct jsl_result *why)
{
	jsl_autofree char *text = malloc(t->bytes + 1);
	uint32_t turns[TRANSCRIPT_LINES_MAX + 1] = {0};
	struct jsl_result result = *why;
	struct jsl_blob *encoded = NULL;
	size_t last = 0;

	if (text == NULL)
		return NULL;
	result.output = gather(t, false, text);
	result.error_output = gather(t, true, text + result.output.len);
	result.truncated = t->truncated;
	jsl_list_foreach (it, &t->lines) {
		if (line_of(it)->is_error != (last % 2 == 1))
			last++;
		turns[last] += (uint32_t)line_of(it)->len;
	}
	result.turns = turns;
	result.n_turns = last; /* the last turn is the rest */
	(void)jsl_result_encode(&encoded, &result);
	return encoded;
}
