/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_PLAIN_COMPARE_H
#define JSL_TESTS_PLAIN_COMPARE_H

/* Two further ways to get the result of jsl_compare(). Tests check that all agree. */

#include "base/compare.h"

/** The definition: cut both texts into lines or words, and compare these. */
size_t plain_compare(enum jsl_compare how, double tolerance, struct jsl_bytes output,
		     struct jsl_bytes expected);

/** Give the texts to jsl_compare_step() in pieces whose lengths depend on @seed. */
size_t compare_in_pieces(enum jsl_compare how, double tolerance, struct jsl_bytes output,
			 struct jsl_bytes expected, uint64_t seed);

#endif
