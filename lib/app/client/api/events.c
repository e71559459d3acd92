/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The parser of Server-Sent Events; see events.h. A line ends with CR, LF or both.
 * It has the form "field: value", and an empty line completes an event.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/api/events.h"

static int set_word(char word[CLIENT_EVENT_WORD_MAX + 1], const char *value, size_t len)
{
	if (len > CLIENT_EVENT_WORD_MAX)
		return -EMSGSIZE;
	if (memchr(value, '\0', len) == NULL) {
		memcpy(word, value, len);
		word[len] = '\0';
	}
	return 0;
}

static int complete_event(struct client_events *e)
{
	int r = 0;

	memcpy(e->last_id, e->id, sizeof(e->id));
	if (e->data.len > 0) /* it ends with a newline, which is no part of the data */
		r = e->on_event(e->arg, e->name[0] != '\0' ? e->name : "message",
				e->data.data, e->data.len - 1);
	e->data.len = 0;
	e->name[0] = '\0';
	return r;
}

static bool is(const char *field, size_t len, const char *name)
{
	return len == strlen(name) && memcmp(field, name, len) == 0;
}

/* Comments and unknown fields are ignored. */
static int take_line(struct client_events *e, const char *line, size_t len)
{
	const char *colon = memchr(line, ':', len);
	size_t field = colon != NULL ? (size_t)(colon - line) : len;
	size_t at = colon != NULL ? field + 1 + (colon[1] == ' ') : len;
	int r;

	if (len == 0)
		return complete_event(e);
	if (is(line, field, "id"))
		return set_word(e->id, line + at, len - at);
	if (is(line, field, "event"))
		return set_word(e->name, line + at, len - at);
	if (!is(line, field, "data"))
		return 0;
	r = client_buffer_add(&e->data, line + at, len - at, e->max_bytes);
	return r != 0 ? r : client_buffer_add(&e->data, "\n", 1, e->max_bytes);
}

int client_events_feed(struct client_events *e, const char *data, size_t len)
{
	size_t start = 0;

	for (size_t i = 0; i < len; i++) {
		bool second_half = e->after_cr && data[i] == '\n';
		int r;

		e->after_cr = data[i] == '\r';
		if (data[i] != '\r' && data[i] != '\n')
			continue;
		r = client_buffer_add(&e->line, data + start, i - start, e->max_bytes);
		if (r == 0 && !second_half)
			r = take_line(e, e->line.data, e->line.len);
		if (r != 0)
			return r;
		e->line.len = 0;
		start = i + 1;
	}
	return client_buffer_add(&e->line, data + start, len - start, e->max_bytes);
}

void client_events_reset(struct client_events *e)
{
	free(e->line.data);
	free(e->data.data);
	e->line = e->data = (struct client_buffer){0};
	memcpy(e->id, e->last_id, sizeof(e->id));
	e->name[0] = '\0';
	e->after_cr = false;
}
