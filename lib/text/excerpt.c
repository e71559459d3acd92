/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Excerpts of a text that passes in pieces; see excerpt.h. Every byte of a large output
 * comes through here, so each piece is read once, and only its ends are copied.
 */

#include "config.h"

#include "base/util.h"
#include "text/excerpt.h"

#define BLOCK 128 /* bytes; compilers vectorise a loop of a fixed length */

static size_t char_len(const char *at, size_t len)
{
	size_t n = jsl_utf8_char_len((struct jsl_bytes){at, len});

	return n > 0 ? n : 1;
}

static uint64_t count_newlines(const char *at, size_t len)
{
	uint64_t n = 0;

	for (; len >= BLOCK; at += BLOCK, len -= BLOCK) {
		uint8_t in_block = 0;

		for (size_t i = 0; i < BLOCK; i++)
			in_block += at[i] == '\n';
		n += in_block;
	}
	for (size_t i = 0; i < len; i++)
		n += at[i] == '\n';
	return n;
}

static bool is_ascii_block(const char *at)
{
	uint8_t bits = 0;

	for (size_t i = 0; i < BLOCK; i++)
		bits |= (uint8_t)at[i];
	return bits < 0x80;
}

static uint64_t count_chars(const char *at, size_t len)
{
	uint64_t n = 0;

	for (size_t i = 0; i < len;) {
		size_t end = i + jsl_min(len - i, BLOCK);

		if (end - i == BLOCK && is_ascii_block(at + i)) {
			i = end;
			n += BLOCK;
		}
		for (; i < end; n++)
			i += (uint8_t)at[i] < 0x80 ? 1 : char_len(at + i, len - i);
	}
	return n;
}

static void advance(struct jsl_trail_place *p, const char *at, size_t len)
{
	const char *newline = memrchr(at, '\n', len);
	size_t added, kept;

	if (newline != NULL) {
		size_t done = (size_t)(newline + 1 - at);

		p->lines += count_newlines(at, done);
		p->chars = p->len = 0;
		at += done;
		len -= done;
	}
	p->chars += count_chars(at, len);
	added = jsl_min(len, sizeof(p->before));
	kept = jsl_min(p->len, sizeof(p->before) - added);
	memmove(p->before, p->before + p->len - kept, kept);
	memcpy(p->before + kept, at + len - added, added);
	p->len = kept + added;
}

void jsl_trail_pass(struct jsl_trail *t, const char *at, size_t len)
{
	size_t added = jsl_min(len, sizeof(t->after) - t->after_len);

	if (len == 0)
		return;
	memcpy(t->after + t->after_len, at, added);
	t->after_len += added;
	advance(&t->now, at, len);
}

void jsl_trail_mark(struct jsl_trail *t)
{
	t->mark = t->now;
	t->after_len = 0;
}

bool jsl_trail_is_complete(const struct jsl_trail *t)
{
	return t->after_len == sizeof(t->after) ||
	       memchr(t->after, '\n', t->after_len) != NULL;
}

/* ---- the excerpt ---- */

/* The length of the first @n characters, in bytes. */
static size_t span(const char *at, size_t len, uint64_t n)
{
	size_t i = 0;

	for (; i < len && n > 0; n--)
		i += char_len(at + i, len - i);
	return i;
}

/* Copies valid UTF-8 to @to. Returns the end of the copy. */
static char *copy(char *to, const char *at, size_t len)
{
	for (size_t i = 0, n; i < len; i += n > 0 ? n : 1) {
		n = jsl_utf8_char_len((struct jsl_bytes){at + i, len - i});
		to = n > 0 ? mempcpy(to, at + i, n) : stpcpy(to, JSL_UTF8_REPLACEMENT);
	}
	return to;
}

/* The kept bytes may begin inside a character. That one is beyond the reach. */
static char *copy_before(char *to, const struct jsl_trail_place *p)
{
	size_t cut = 0;

	if (p->chars > JSL_EXCERPT_REACH) {
		to = stpcpy(to, JSL_EXCERPT_CUT);
		cut = span(p->before, p->len,
			   count_chars(p->before, p->len) - JSL_EXCERPT_REACH);
	}
	return copy(to, p->before + cut, p->len - cut);
}

static char *copy_after(char *to, const struct jsl_trail *t, enum jsl_trail_end end)
{
	const char *newline = memchr(t->after, '\n', t->after_len);
	size_t len = newline != NULL ? (size_t)(newline - t->after) : t->after_len, shown;

	if (end == JSL_TRAIL_BARE && len > 0 && t->after[len - 1] == '\r')
		len--;
	if (end == JSL_TRAIL_WITH_NEWLINE && newline != NULL)
		len++;
	shown = span(t->after, len, JSL_EXCERPT_REACH);
	to = copy(to, t->after, shown);
	return shown < len ? stpcpy(to, JSL_EXCERPT_CUT) : to;
}

struct jsl_excerpt jsl_trail_excerpt(struct jsl_trail *t, enum jsl_trail_end end)
{
	const char *to = copy_after(copy_before(t->text, &t->mark), t, end);

	return (struct jsl_excerpt){.line = t->mark.lines + 1,
				    .column = t->mark.chars + 1,
				    .text = {t->text, (size_t)(to - t->text)}};
}
