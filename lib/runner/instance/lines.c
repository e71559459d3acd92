/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The output of an instance; see lines.h. A line without memory counts as dropped.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "runner/instance/lines.h"

enum { SECOND_US = 1000000 };

void jsl_runner__lines_init(struct jsl_runner__lines *l)
{
	*l = (struct jsl_runner__lines){.budget = JSL_RUNNER__LINES_BUDGET};
	jsl_list_init(&l->due);
}

struct jsl_runner__line *jsl_runner__lines_pop(struct jsl_runner__lines *l)
{
	struct jsl_list *n = jsl_list_pop_front(&l->due);

	return n != NULL ? jsl_container_of(n, struct jsl_runner__line, link) : NULL;
}

void jsl_runner__lines_deinit(struct jsl_runner__lines *l)
{
	struct jsl_runner__line *line;

	while ((line = jsl_runner__lines_pop(l)) != NULL)
		free(line);
	for (size_t i = 0; i < JSL_COUNT(l->open); i++)
		free(l->open[i]);
}

/** Append @text to *@line, which may be NULL. Returns false without memory. */
static bool extend(struct jsl_runner__line **line, enum jsl_instance_stream stream,
		   struct jsl_bytes text)
{
	size_t len = *line != NULL ? (*line)->len : 0;
	struct jsl_runner__line *longer =
		realloc(*line, sizeof(*longer) + len + text.len);

	if (longer == NULL)
		return false;
	longer->stream = stream;
	longer->request_id[0] = '\0';
	longer->len = len + text.len;
	if (text.len > 0)
		memcpy(longer->text + len, text.data, text.len);
	*line = longer;
	return true;
}

static void end_line(struct jsl_runner__lines *l, struct jsl_runner__line **line)
{
	if (*line != NULL)
		jsl_list_push_back(&l->due, &(*line)->link);
	*line = NULL;
}

int jsl_runner__lines_pass(struct jsl_runner__lines *l, enum jsl_instance_stream stream,
			   struct jsl_bytes piece)
{
	struct jsl_runner__line *line = NULL;

	if (!extend(&line, stream, piece))
		return -ENOMEM;
	end_line(l, &line);
	return 0;
}

void jsl_runner__lines_flush(struct jsl_runner__lines *l)
{
	struct jsl_runner__line *note = NULL;
	char text[96];

	for (size_t i = 0; i < JSL_COUNT(l->open); i++)
		end_line(l, &l->open[i]);
	if (l->dropped_bytes == 0)
		return;
	snprintf(text, sizeof(text),
		 "dropped %llu bytes of output: the handler prints too fast",
		 (unsigned long long)l->dropped_bytes);
	if (extend(&note, JSL_INSTANCE_NOTE, (struct jsl_bytes){text, strlen(text)}))
		l->dropped_bytes = 0;
	end_line(l, &note);
}

/** Take @len bytes from the budget. After the first refusal the second is used up. */
static bool afford(struct jsl_runner__lines *l, size_t len, uint64_t now_us)
{
	size_t cost = len + JSL_RUNNER__LINE_COST;
	bool enough;

	if (now_us - l->second_us >= SECOND_US) {
		l->second_us = now_us;
		l->budget = JSL_RUNNER__LINES_BUDGET;
		if (l->dropped_bytes > 0)
			jsl_runner__lines_flush(l);
	}
	enough = cost <= l->budget;
	l->budget = enough ? l->budget - cost : 0;
	return enough;
}

static bool is_request_id(struct jsl_bytes id)
{
	const unsigned char *bytes = id.data;

	for (size_t i = 0; i < id.len; i++)
		if (bytes[i] <= ' ' || bytes[i] > '~')
			return false;
	return id.len > 0 && id.len <= JSL_CALL_REQUEST_ID_MAX;
}

void jsl_runner__lines_add(struct jsl_runner__lines *l, enum jsl_instance_stream stream,
			   struct jsl_bytes request_id, struct jsl_bytes text,
			   uint64_t now_us)
{
	struct jsl_runner__line *line = NULL;

	assert(text.len <= JSL_INSTANCE_LINE_MAX);
	if (!afford(l, text.len, now_us) || !extend(&line, stream, text)) {
		l->dropped_bytes += text.len + 1;
		return;
	}
	if (is_request_id(request_id)) {
		memcpy(line->request_id, request_id.data, request_id.len);
		line->request_id[request_id.len] = '\0';
	}
	end_line(l, &line);
}

void jsl_runner__lines_split(struct jsl_runner__lines *l, enum jsl_instance_stream stream,
			     struct jsl_bytes bytes, uint64_t now_us)
{
	struct jsl_runner__line **line = &l->open[stream == JSL_INSTANCE_STDERR];
	const char *at = bytes.data;

	while (bytes.len > 0) {
		size_t room = JSL_INSTANCE_LINE_MAX - (*line != NULL ? (*line)->len : 0);
		const char *newline = memchr(at, '\n', jsl_min(bytes.len, room + 1));
		size_t len = newline != NULL ? (size_t)(newline - at)
					     : jsl_min(bytes.len, room);

		if (!afford(l, len, now_us) ||
		    !extend(line, stream, (struct jsl_bytes){at, len})) {
			l->dropped_bytes += bytes.len;
			return;
		}
		len += newline != NULL;
		at += len;
		bytes.len -= len;
		if (newline != NULL || bytes.len > 0)
			end_line(l, line);
	}
}
