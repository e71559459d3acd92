/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef TESTS_PLAIN_COMPARE_H
#define TESTS_PLAIN_COMPARE_H

/* Checks jsl_compare() against its plain definition, and against itself in pieces. */

#include "text/compare.h"

/**
 * True if jsl_compare(), the definition and jsl_compare_step() all give the same verdict
 * and difference. The lengths of the pieces depend on @seed.
 */
bool comparisons_concur(struct jsl_compare_rules rules, struct jsl_bytes output,
			struct jsl_bytes expected, uint64_t seed);

#endif
