/* SPDX-License-Identifier: BSD-2-Clause */
/* Sources and sinks; see stream_ends.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "stream_ends.h"

#define PERIOD 65521 /* a prime, so that a lost or repeated frame shifts the pattern */

/* Returns SOURCE_PIECE_MAX bytes. */
static const uint8_t *pattern_at(unsigned key, uint64_t position)
{
	static uint8_t bytes[PERIOD + SOURCE_PIECE_MAX];
	static bool filled;

	for (uint32_t i = 0; !filled && i < sizeof(bytes); i++)
		bytes[i] = (uint8_t)((i % PERIOD) * (i % PERIOD) * 2654435761u >> 24);
	filled = true;
	return bytes + (position + (uint64_t)key * 97) % PERIOD;
}

static void source_close(struct source *s, int err)
{
	if (s->writer == NULL)
		return;
	jsl_stream_close(s->writer, err);
	s->writer = NULL;
	s->complete = err == 0;
	s->cancelled = err == -EPIPE;
}

void source_run(struct source *s)
{
	size_t piece = s->piece != 0 ? s->piece : SOURCE_PIECE_MAX;
	int room;

	if (s->writer == NULL)
		return;
	while ((room = jsl_stream_room(s->writer)) > 0 && s->written < s->size) {
		size_t len = jsl_min(jsl_min(piece, (size_t)room), s->size - s->written);

		if (jsl_stream_write(s->writer, pattern_at(s->key, s->written), len) < 0)
			abort();
		s->written += len;
	}
	if (room < 0)
		source_close(s, room);
	else if (s->written == s->size && !s->stays_open)
		source_close(s, s->err);
}

static void on_writable(void *source)
{
	source_run(source);
}

void source_start(struct source *s, struct jsl_stream_writer *w)
{
	s->writer = w;
	jsl_stream_on_writable(w, on_writable, s);
}

void source_stop(struct source *s)
{
	source_close(s, -EIO);
}

static void on_readable(void *sink)
{
	struct sink *s = sink;
	uint64_t limit = s->stalls ? s->stall_at : UINT64_MAX;
	struct jsl_bytes bytes;
	int r = -EAGAIN;

	s->asked |= s->read < limit;
	while (s->read < limit && (r = jsl_stream_peek(s->stream, &bytes)) == 1) {
		size_t len = jsl_min(bytes.len, limit - s->read);

		s->damaged |= memcmp(bytes.data, pattern_at(s->key, s->read), len) != 0;
		jsl_stream_consume(s->stream, len);
		s->read += len;
	}
	if (r == 1 || r == -EAGAIN)
		return;
	s->err = r;
	s->complete = r == 0;
	sink_stop(s);
}

void sink_start(struct sink *s, struct jsl_stream *stream)
{
	s->stream = jsl_stream_ref(stream);
	jsl_stream_on_readable(stream, on_readable, s);
}

void sink_resume(struct sink *s)
{
	bool had_stalled = s->stalls;

	s->stalls = false;
	if (had_stalled && s->stream != NULL)
		on_readable(s);
}

void sink_stop(struct sink *s)
{
	if (s->stream != NULL)
		jsl_stream_on_readable(s->stream, NULL, NULL);
	jsl_stream_unref(s->stream);
	s->stream = NULL;
}
