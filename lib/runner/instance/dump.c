/* SPDX-License-Identifier: BSD-2-Clause */
/* A thread dump; see dump.h. */

#include "config.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "runner/instance/dump.h"

#define TIME_LINE "2??[0-9]-[01]?-[0-3]? ??:??:??\n" /* precedes the dump */

static const char cut_note[] = "\njsl: the rest of this section is missing\n\n";

/* Deadlocks follow the threads, so many threads must not use up all the space. */
static const struct {
	const char *first_line; /* for fnmatch() */
	size_t len_max;		/* of the dump at the end of this part */
} parts[] = {
	[JSL_DUMP_THREADS] = {"Full thread dump *",
			      JSL_THREAD_DUMP_BYTES_MAX - (128 << 10)},
	[JSL_DUMP_DEADLOCKS] = {"JNI global ref*", JSL_THREAD_DUMP_BYTES_MAX - (4 << 10)},
	[JSL_DUMP_HEAP] = {"Heap\n", JSL_THREAD_DUMP_BYTES_MAX},
	[JSL_DUMP_ENDED] = {"\n", 0},
};

struct jsl_runner__dump *jsl_runner__dump_new(struct jsl_runner__lines *log,
					      uint64_t now_us)
{
	struct jsl_runner__dump *d = malloc(sizeof(*d) + JSL_THREAD_DUMP_BYTES_MAX);

	if (d == NULL)
		return NULL;
	memset(d, 0, sizeof(*d));
	d->log = log;
	d->deadline_us = now_us + (uint64_t)JSL_THREAD_DUMP_MS * 1000;
	return d;
}

static void append(struct jsl_runner__dump *d, struct jsl_bytes bytes)
{
	memcpy(d->text + d->len, bytes.data, bytes.len);
	d->len += bytes.len;
}

static void cut_part(struct jsl_runner__dump *d)
{
	if (!d->is_cut)
		append(d, (struct jsl_bytes){cut_note, strlen(cut_note)});
	d->is_cut = true;
}

static void keep(struct jsl_runner__dump *d, struct jsl_bytes line)
{
	if (d->len + line.len + strlen(cut_note) > parts[d->part].len_max)
		cut_part(d);
	else if (!d->is_cut)
		append(d, line);
}

static void end_line(struct jsl_runner__dump *d, uint64_t now_us)
{
	const struct jsl_bytes line = {d->line, d->line_len};

	d->line[d->line_len] = '\0';
	d->line_len = 0;
	if (fnmatch(parts[d->part + 1].first_line, d->line, 0) == 0) {
		d->part++;
		d->is_cut = false;
	}
	if (d->part == JSL_DUMP_ENDED)
		return;
	if (d->part != JSL_DUMP_BEFORE)
		keep(d, line);
	else if (fnmatch(TIME_LINE, d->line, 0) != 0)
		jsl_runner__lines_split(d->log, JSL_INSTANCE_STDOUT, line, now_us);
}

bool jsl_runner__dump_add(struct jsl_runner__dump *d, struct jsl_bytes bytes,
			  uint64_t now_us)
{
	const char *text = bytes.data;
	size_t at;

	for (at = 0; at < bytes.len && d->part != JSL_DUMP_ENDED; at++) {
		d->line[d->line_len++] = text[at];
		if (text[at] == '\n' || d->line_len == JSL_INSTANCE_LINE_MAX)
			end_line(d, now_us);
	}
	jsl_runner__lines_split(d->log, JSL_INSTANCE_STDOUT,
				(struct jsl_bytes){text + at, bytes.len - at}, now_us);
	return d->part == JSL_DUMP_ENDED;
}

void jsl_runner__dump_end(struct jsl_runner__dump *d, int err, uint64_t now_us)
{
	if (d->line_len > 0)
		end_line(d, now_us);
	if (d->part == JSL_DUMP_BEFORE)
		d->err = err;
	else if (d->part != JSL_DUMP_ENDED)
		cut_part(d);
	d->part = JSL_DUMP_ENDED;
}
