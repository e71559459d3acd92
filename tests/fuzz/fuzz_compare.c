/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares an output with the expected one; a '|' in the input separates them. An exact
 * comparison must agree with memcmp(). Each looser way must accept all that the way
 * before it accepts, and only a tolerance may depend on the order of the texts.
 */

#include <string.h>

#include "fuzz.h"
#include "app/store/compare.h"

static bool agree(Store__Compare how, double tolerance, struct jsl_bytes a,
		  struct jsl_bytes b)
{
	bool same = jsl_compare(how, tolerance, a, b) == 0;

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
	exact = agree(STORE__COMPARE__EXACT, 0, a, b);
	lines = agree(STORE__COMPARE__LINES, 0, a, b);
	words = agree(STORE__COMPARE__WORDS, 0, a, b);
	near = agree(STORE__COMPARE__WORDS, 0.01, a, b);
	MUST(exact == (a.len == b.len && memcmp(a.data, b.data, a.len) == 0));
	MUST((!exact || lines) && (!lines || words) && (!words || near));
	return 0;
}
