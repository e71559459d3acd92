/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses the input as Server-Sent Events, and writes the events in one form. The result
 * must not depend on the pieces in which the stream arrives, and parsing the result must
 * give it again.
 */

#include "config.h"

#include <string.h>
#include <sys/param.h>

#include "app/client/api/events.h"
#include "fuzz.h"

#define BYTES_MAX 300

struct reading {
	struct client_events events;
	FILE *file;
	char *text;
	size_t len;
	int result;
};

static int on_event(void *arg, const char *name, const char *data, size_t len)
{
	struct reading *r = arg;

	MUST(len <= BYTES_MAX && strpbrk(r->events.last_id, "\r\n") == NULL);
	fprintf(r->file, "id: %s\nevent: %s\ndata: ", r->events.last_id, name);
	for (size_t i = 0; i < len; i++) {
		fputc(data[i], r->file);
		if (data[i] == '\n')
			fputs("data: ", r->file);
	}
	fputs("\n\n", r->file);
	return 0;
}

static void parse(struct reading *r, const char *data, size_t size, size_t piece,
		  size_t max)
{
	*r = (struct reading){
		.events = {.on_event = on_event, .arg = r, .max_bytes = max}};
	r->file = open_memstream(&r->text, &r->len);
	MUST(r->file != NULL);
	for (size_t at = 0; r->result == 0 && at < size; at += piece)
		r->result =
			client_events_feed(&r->events, data + at, MIN(piece, size - at));
	client_events_reset(&r->events);
	MUST(fclose(r->file) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reading whole, pieces, again;

	parse(&whole, (const char *)data, size, size, BYTES_MAX);
	parse(&pieces, (const char *)data, size, 1 + size % 5, BYTES_MAX);
	MUST(pieces.result == whole.result);
	MUST(strcmp(pieces.events.last_id, whole.events.last_id) == 0);
	MUST(pieces.len == whole.len && memcmp(pieces.text, whole.text, whole.len) == 0);
	parse(&again, whole.text, whole.len, whole.len,
	      BYTES_MAX + 1); /* for the space */
	MUST(again.len == whole.len && memcmp(again.text, whole.text, whole.len) == 0);
	free(whole.text);
	free(pieces.text);
	free(again.text);
	return 0;
}
