/* SPDX-License-Identifier: BSD-2-Clause */
/* The account of a program's output; see output.h. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"
#include "base/util.h"
#include "runner/result/output.h"

void jsl_runner__output_begin(struct jsl_runner__output *o, size_t max,
			      enum jsl_runner__cuts cuts)
{
	jsl_runner__output_deinit(o);
	*o = (struct jsl_runner__output){.max = max, .cuts = cuts};
}

void jsl_runner__output_deinit(struct jsl_runner__output *o)
{
	free(o->turns);
}

static bool list_turn(struct jsl_runner__output *o)
{
	if (o->n_turns == JSL_RESULT_TURNS_MAX)
		return false;
	if (o->n_turns == o->capacity) {
		size_t capacity = 2 * o->capacity + 8;
		uint32_t *larger = reallocarray(o->turns, capacity, sizeof(*larger));

		if (larger == NULL)
			return false;
		o->turns = larger;
		o->capacity = capacity;
	}
	o->turns[o->n_turns++] = o->open_turn;
	o->open_turn = 0;
	return true;
}

static size_t keep(struct jsl_runner__output *o, enum jsl_stdio stream, size_t len)
{
	if (len > 0 && !o->turns_ended && o->n_turns % JSL_STREAMS != stream)
		o->turns_ended = !list_turn(o);
	o->open_turn += (uint32_t)len;
	o->kept[stream] += len;
	return len;
}

static void add_to_tail(struct jsl_runner__output *o, const char *data, size_t len)
{
	size_t added = jsl_min(len, sizeof(o->tail));
	size_t stay = jsl_min(o->tail_len, sizeof(o->tail) - added);

	memmove(o->tail, o->tail + o->tail_len - stay, stay);
	memcpy(o->tail + stay, data + len - added, added);
	o->tail_len = stay + added;
}

static size_t add_or_cut(struct jsl_runner__output *o, struct jsl_bytes errors)
{
	size_t room = jsl_min(o->max, JSL_RUNNER__CUT_MAX) - o->kept[JSL_STDERR];
	size_t len = o->tail_len == 0 ? jsl_utf8_cut(errors, room) : 0;

	add_to_tail(o, (const char *)errors.data + len, errors.len - len);
	return keep(o, JSL_STDERR, len);
}

size_t jsl_runner__output_add(struct jsl_runner__output *o, enum jsl_stdio stream,
			      struct jsl_bytes bytes)
{
	size_t room = o->max - o->kept[JSL_STDOUT];

	if (o->cuts == JSL_CUTS_NONE)
		room -= o->kept[JSL_STDERR];
	else if (stream == JSL_STDERR)
		return add_or_cut(o, bytes);
	if (bytes.len > room && o->cuts == JSL_CUTS_BOTH)
		o->output_cut = true;
	else if (bytes.len > room)
		o->exceeded = true;
	return keep(o, stream, jsl_min(bytes.len, room));
}

struct jsl_bytes jsl_runner__output_tail(const struct jsl_runner__output *o)
{
	const char *newline = NULL;
	size_t skip;

	if (o->tail_len == sizeof(o->tail))
		newline = memchr(o->tail, '\n', o->tail_len - 1);
	skip = newline != NULL ? (size_t)(newline + 1 - o->tail) : 0;
	return (struct jsl_bytes){o->tail + skip, o->tail_len - skip};
}
