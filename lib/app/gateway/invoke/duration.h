/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_DURATION_H
#define JSL_GATEWAY_INVOKE_DURATION_H

/* Durations as text, without the cost of printf() in a warm call (W11). */

#include <string.h>

#include "base/util.h"

/** Write @prefix, and @us as milliseconds with three decimals. Returns the new end. */
static inline char *jsl_put_duration(char *end, const char *prefix, uint64_t us)
{
	end = jsl_decimal(us / 1000, stpcpy(end, prefix));
	(void)jsl_decimal(1000 + us % 1000, end);
	*end = '.';
	return end + 4;
}

#endif
