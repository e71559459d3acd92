/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares an output with the expected one; a '|' in the input separates them. An exact
 * comparison must agree with memcmp(). Each looser way must accept all that the way
 * before it accepts, and only a tolerance may depend on the order of the texts. The
 * verdict must be that of the plain definition, however the texts are split.
 */

#include <string.h>

#include "fuzz.h"
#include "../lib/plain_compare.h"

static bool agree(enum jsl_compare how, double tolerance, struct jsl_bytes a,
		  struct jsl_bytes b)
{
	size_t line = jsl_compare(how, tolerance, a, b);
	bool same = line == 0;

	MUST(plain_compare(how, tolerance, a, b) == line);
	MUST(compare_in_pieces(how, tolerance, a, b, a.len + 3 * b.len) == line);
	MUST(jsl_compare(how, tolerance, a, a) == 0);
	MUST(tolerance > 0 || same == (jsl_compare(how, tolerance, b, a) == 0));
	return same;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const uint8_t *bar = memchr(data, '|', size);
	bool exact, lines, words, near;
	struct jsl_bytes a, b;

	if (bar == NULL)
		return 0;
	a = (struct jsl_bytes){data, (size_t)(bar - data)};
	b = (struct jsl_bytes){bar + 1, size - a.len - 1};
	exact = agree(JSL_COMPARE_EXACT, 0, a, b);
	lines = agree(JSL_COMPARE_LINES, 0, a, b);
	words = agree(JSL_COMPARE_WORDS, 0, a, b);
	near = agree(JSL_COMPARE_WORDS, 0.01, a, b);
	MUST(exact == (a.len == b.len && memcmp(a.data, b.data, a.len) == 0));
	MUST((!exact || lines) && (!lines || words) && (!words || near));
	return 0;
}
