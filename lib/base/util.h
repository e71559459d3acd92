/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_UTIL_H
#define JSL_BASE_UTIL_H

/* The length of an array, minimum and maximum, and numbers and bytes as digits. */

#include <stddef.h>
#include <stdint.h>

#define JSL_COUNT(array) (sizeof(array) / sizeof((array)[0]))

static inline uint64_t jsl_min(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t jsl_max(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

#define JSL_DECIMAL_MAX 21 /* bytes */

/** Write @n and a null byte, and return the position of that. Faster than snprintf(). */
static inline char *jsl_decimal(uint64_t n, char *ret_text)
{
	char *end = ret_text + 1;

	for (uint64_t rest = n; rest >= 10; rest /= 10)
		end++;
	*end = '\0';
	for (char *at = end; at > ret_text; n /= 10)
		*--at = (char)('0' + n % 10);
	return end;
}

/** Write @n bytes as 2 * @n lower-case digits and a null byte. */
static inline void jsl_hex(const uint8_t *bytes, size_t n, char *ret_text)
{
	static const char digits[] = "0123456789abcdef";

	for (size_t i = 0; i < n; i++) {
		ret_text[2 * i] = digits[bytes[i] >> 4];
		ret_text[2 * i + 1] = digits[bytes[i] & 15];
	}
	ret_text[2 * n] = '\0';
}

#endif
