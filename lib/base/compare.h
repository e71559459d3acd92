/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_COMPARE_H
#define JSL_BASE_COMPARE_H

/*
 * Compares an output with the expected one, in the three ways of doc/http.md. Both texts
 * may come in pieces of any size, and the verdict does not depend on the pieces. The
 * comparison does no I/O and has a fixed size, however long a line or a word is.
 */

#include <jsl/job.h>

/* A longer word is no number. printf's %f of the largest double fits. */
#define JSL_COMPARE_NUMBER_MAX 399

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

enum jsl_compare_phase {
	JSL_COMPARE_IN_COMMON,	 /* both texts have had the same bytes */
	JSL_COMPARE_IN_LINE_END, /* only blanks may be left of both lines */
	JSL_COMPARE_IN_SPACE,	 /* between words */
	JSL_COMPARE_IN_WORD,	 /* behind the common beginning of two words */
	JSL_COMPARE_AGREED,
	JSL_COMPARE_DIFFERED
};

struct jsl_compare_word {
	size_t len; /* the text is void if this is above the maximum */
	char text[JSL_COMPARE_NUMBER_MAX + 1];
};

struct jsl_compare_side {
	bool begun;		      /* a byte-order mark is skipped or ruled out */
	size_t mark_len;	      /* the first bytes that fit such a mark */
	struct jsl_compare_text held; /* those bytes, if they were no mark */
	struct jsl_compare_word word;
};

struct jsl_comparison {
	enum jsl_compare how;
	double tolerance;
	uint64_t line; /* of the output, from 1; in the end that of the difference */
	enum jsl_compare_phase phase;
	size_t common_len; /* of the two words */
	struct jsl_compare_side output, expected;
};

/** Only JSL_COMPARE_WORDS uses @tolerance. */
void jsl_compare_begin(struct jsl_comparison *c, enum jsl_compare how, double tolerance);

/** Consumes bytes of both texts, as far as it can. A verdict never changes again. */
enum jsl_compare_outcome jsl_compare_step(struct jsl_comparison *c,
					  struct jsl_compare_text *output,
					  struct jsl_compare_text *expected);

static inline struct jsl_compare_text jsl_compare_text_of(struct jsl_bytes b, bool ends)
{
	const char *at = b.len > 0 ? b.data : "";

	return (struct jsl_compare_text){at, at + b.len, ends};
}

/** For whole texts. Returns 0 if they agree, or the line of the first difference. */
size_t jsl_compare(enum jsl_compare how, double tolerance, struct jsl_bytes output,
		   struct jsl_bytes expected);

#endif
