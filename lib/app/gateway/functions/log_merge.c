/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Cursors and the merge of logs; see log_merge.h.
 */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/functions/log_merge.h"

#define DIGITS_MAX 16

/* Workers without lines enter only a cursor below this size, to leave room for others. */
#define QUIET_WORKERS_MAX 64

/* ---- cursors ---- */

static size_t find(const struct jsl_log_cursor *c, uint64_t worker)
{
	size_t i = 0;

	while (i < c->n && c->of[i].worker != worker)
		i++;
	return i;
}

uint64_t jsl_log_cursor_after(const struct jsl_log_cursor *c, uint64_t worker)
{
	size_t i = find(c, worker);

	return i < c->n ? c->of[i].after : 0;
}

/* Read @before, unless that is a null byte, and then a number. */
static bool read_number(const char **text, char before, uint64_t *ret_n)
{
	size_t n;

	if (before != '\0' && *(*text)++ != before)
		return false;
	n = strspn(*text, "0123456789abcdef");
	*ret_n = strtoull(*text, NULL, 16);
	*text += n;
	return n > 0 && n <= DIGITS_MAX;
}

bool jsl_log_cursor_parse(const char *text, struct jsl_log_cursor *ret_cursor)
{
	struct jsl_log_cursor *c = ret_cursor;

	for (c->n = 0; *text != '\0'; c->n++) {
		struct jsl_log_position p;

		if (c->n == JSL_LOG_WORKERS_MAX ||
		    !read_number(&text, c->n > 0 ? '-' : '\0', &p.worker) ||
		    !read_number(&text, '.', &p.after) || find(c, p.worker) < c->n)
			return false;
		c->of[c->n] = p;
	}
	return true;
}

void jsl_log_cursor_format(const struct jsl_log_cursor *c,
			   char ret_text[JSL_LOG_CURSOR_MAX])
{
	size_t len = 0;

	ret_text[0] = '\0';
	for (size_t i = 0; i < c->n; i++)
		len += (size_t)snprintf(ret_text + len, JSL_LOG_CURSOR_MAX - len,
					"%s%" PRIx64 ".%" PRIx64, i > 0 ? "-" : "",
					c->of[i].worker, c->of[i].after);
}

/* ---- the merge ---- */

bool jsl_log_merge_add(struct jsl_log_merge *m, uint64_t worker,
		       const Functions__Logs *logs)
{
	struct jsl_log_cursor *c = &m->cursor;
	size_t i = find(c, worker);

	m->n_known += i < c->n;
	if (logs->n_lines == 0 && !logs->missed && !logs->more) {
		/* With a position, the reader learns if this worker loses later lines. */
		if (i == c->n && c->n < QUIET_WORKERS_MAX)
			c->of[c->n++] = (struct jsl_log_position){worker, logs->after};
		return true;
	}
	if (i == JSL_LOG_WORKERS_MAX || m->n_sources == JSL_LOG_WORKERS_MAX)
		return false;
	if (i == c->n)
		c->of[c->n++] = (struct jsl_log_position){.worker = worker};
	m->sources[m->n_sources++] =
		(struct jsl_log_source){&c->of[i], logs, 0, logs->n_lines};
	return true;
}

static const Functions__Line *peek(const struct jsl_log_source *s, bool newest)
{
	return s->logs->lines[newest ? s->end - 1 : s->begin];
}

/* True if a worker has lines that it has not sent, and that may be the next ones. */
static bool lacks_lines(const struct jsl_log_merge *m)
{
	for (const struct jsl_log_source *s = m->sources; s < m->sources + m->n_sources;
	     s++)
		if (s->begin == s->end && s->logs->more)
			return true;
	return false;
}

static bool is_wanted(const struct jsl_log_merge *m, const Functions__Line *line)
{
	return (m->version == 0 || line->version == m->version) &&
	       line->time_us >= m->from_us;
}

/* The source of the oldest or the newest line that is left, or NULL. */
static struct jsl_log_source *next_source(struct jsl_log_merge *m, bool newest)
{
	struct jsl_log_source *found = NULL;

	for (struct jsl_log_source *s = m->sources; s < m->sources + m->n_sources; s++)
		if (s->begin < s->end &&
		    (found == NULL ||
		     (peek(s, newest)->time_us < peek(found, newest)->time_us) != newest))
			found = s;
	return found;
}

static void reverse(struct jsl_log_line *lines, size_t n)
{
	for (size_t i = 0; i < n / 2; i++) {
		struct jsl_log_line first = lines[i];

		lines[i] = lines[n - 1 - i];
		lines[n - 1 - i] = first;
	}
}

size_t jsl_log_merge_take(struct jsl_log_merge *m, size_t limit, bool newest,
			  struct jsl_log_line *ret_lines)
{
	struct jsl_log_source *s;
	size_t n = 0;

	while (n < limit && !lacks_lines(m) && (s = next_source(m, newest)) != NULL) {
		const Functions__Line *line = peek(s, newest);

		if (is_wanted(m, line))
			ret_lines[n++] = (struct jsl_log_line){s->position->worker, line};
		s->position->after = line->seq;
		s->end -= newest;
		s->begin += !newest;
	}
	for (s = m->sources; s < m->sources + m->n_sources; s++) {
		if (newest || s->begin == s->end)
			s->position->after = s->logs->after;
		m->more |= !newest && (s->begin < s->end || s->logs->more);
	}
	if (newest)
		reverse(ret_lines, n);
	return n;
}
