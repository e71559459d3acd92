/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_COMPARE_H
#define JSL_TEXT_COMPARE_H

/*
 * Compares an output with the expected one, in the three ways of doc/reference/jobs.md.
 * Both texts may come in pieces of any size. The verdict and the difference do not depend
 * on the pieces. The comparison does no I/O and has a fixed size, however long a line is.
 */

#include "text/excerpt.h"

/* A longer word is no number. printf's %f of the largest double fits. */
#define JSL_COMPARE_NUMBER_MAX 399

struct jsl_compare_rules {
	enum jsl_compare how;
	double tolerance; /* only for JSL_COMPARE_WORDS */
	bool ignore_case;
};

/** The next bytes of a text. All zero: none have come yet. */
struct jsl_compare_text {
	const char *at, *end; /* borrowed for a step, which moves `at` */
	bool ends;	      /* no bytes follow these */
};

enum jsl_compare_outcome {
	JSL_COMPARE_NEEDS_OUTPUT, /* that text is used up, and has not ended */
	JSL_COMPARE_NEEDS_EXPECTED,
	JSL_COMPARE_AGREES,
	JSL_COMPARE_DIFFERS
};

/* The verdict is known from JSL_COMPARE_READING_ON on. */
enum jsl_compare_phase {
	JSL_COMPARE_IN_COMMON,	 /* both texts have had the same characters */
	JSL_COMPARE_IN_LINE_END, /* only blanks may be left of both lines */
	JSL_COMPARE_IN_SPACE,	 /* between words */
	JSL_COMPARE_IN_WORD,	 /* behind the common beginning of two words */
	JSL_COMPARE_READING_ON,	 /* they differ, and the excerpts need more bytes */
	JSL_COMPARE_AGREED,
	JSL_COMPARE_DIFFERED
};

struct jsl_compare_word {
	size_t len; /* the text is void if this is above the maximum */
	char text[JSL_COMPARE_NUMBER_MAX + 1];
};

struct jsl_compare_side {
	bool begun; /* a byte-order mark is skipped or ruled out */
	size_t n_held;
	char held[JSL_UTF8_CHAR_MAX]; /* a character that a piece has split */
	struct jsl_compare_text text; /* the whole characters that are being compared */
	const char *mark;	      /* in them: the last mismatch, or NULL */
	const char *from;	      /* in them: the first byte that the trail lacks */
	struct jsl_compare_word word;
	struct jsl_trail trail;
};

/** It points into itself, and must not move. */
struct jsl_comparison {
	struct jsl_compare_rules rules;
	enum jsl_compare_phase phase;
	size_t common_len; /* of the two words */
	struct jsl_compare_side output, expected;
	struct jsl_difference difference;
};

void jsl_compare_begin(struct jsl_comparison *c, struct jsl_compare_rules rules);

/** Consumes bytes of both texts, as far as it can. A verdict never changes again. */
enum jsl_compare_outcome jsl_compare_step(struct jsl_comparison *c,
					  struct jsl_compare_text *output,
					  struct jsl_compare_text *expected);

static inline struct jsl_compare_text jsl_compare_text_of(struct jsl_bytes b, bool ends)
{
	const char *at = b.len > 0 ? b.data : "";

	return (struct jsl_compare_text){at, at + b.len, ends};
}

/** The difference, which is in @c, after JSL_COMPARE_DIFFERS. Otherwise NULL. */
const struct jsl_difference *jsl_compare_difference(const struct jsl_comparison *c);

/** For whole texts. Returns their difference, which is in @room, or NULL. */
const struct jsl_difference *jsl_compare(struct jsl_comparison *room,
					 struct jsl_compare_rules rules,
					 struct jsl_bytes output,
					 struct jsl_bytes expected);

#endif
