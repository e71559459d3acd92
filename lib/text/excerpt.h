/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_EXCERPT_H
#define JSL_TEXT_EXCERPT_H

/*
 * A trail follows a text that passes in pieces, and keeps enough of it for a
 * struct jsl_excerpt of one marked place. It has a fixed size. An invalid byte counts as
 * one character.
 */

#include "base/utf8.h"

#define JSL_EXCERPT_CUT "\xe2\x80\xa6" /* U+2026, for a part that is cut off */

#define JSL_TRAIL_BEFORE_MAX ((size_t)JSL_EXCERPT_REACH * JSL_UTF8_CHAR_MAX)
/* One more character shows that the line goes on, and a CR may be dropped. */
#define JSL_TRAIL_AFTER_MAX (JSL_TRAIL_BEFORE_MAX + JSL_UTF8_CHAR_MAX + 1)

struct jsl_trail_place {
	uint64_t lines,
		chars; /* before the place; the characters are those of its line */
	size_t len;
	char before[JSL_TRAIL_BEFORE_MAX]; /* the last bytes of these characters */
};

/** Start with zeros. */
struct jsl_trail {
	struct jsl_trail_place now, mark;
	size_t after_len;
	char after[JSL_TRAIL_AFTER_MAX]; /* the first bytes from the mark on */
	char text[2 * (JSL_TRAIL_BEFORE_MAX + sizeof(JSL_EXCERPT_CUT))];
};

/** The form of the end of a line in an excerpt. */
enum jsl_trail_end { JSL_TRAIL_BARE, JSL_TRAIL_WITH_CR, JSL_TRAIL_WITH_NEWLINE };

/** Pass the next @len bytes. Before a mark, they must not end inside a character. */
void jsl_trail_pass(struct jsl_trail *t, const char *at, size_t len);

/** Mark the present place, in place of the last one. */
void jsl_trail_mark(struct jsl_trail *t);

/** True if further bytes would not change the excerpt. */
bool jsl_trail_is_complete(const struct jsl_trail *t);

/** The excerpt around the mark. Its text is in @t. `ended` is left to the caller. */
struct jsl_excerpt jsl_trail_excerpt(struct jsl_trail *t, enum jsl_trail_end end);

/** The number of characters before @column in the text of its excerpt. */
static inline size_t jsl_excerpt_offset(uint64_t column)
{
	return column > JSL_EXCERPT_REACH + 1 ? JSL_EXCERPT_REACH + 1
					      : (size_t)column - 1;
}

#endif
