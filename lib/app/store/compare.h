/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_COMPARE_H
#define JSL_STORE_COMPARE_H

/* Compares the output of a case with `expected`, in the three ways of doc/http.md. */

#include "app/store/codec.h"

/** Returns 0 if they agree, or the line of @output with the first difference, from 1. */
size_t jsl_compare(Store__Compare how, double tolerance, struct jsl_bytes output,
		   struct jsl_bytes expected);

#endif
