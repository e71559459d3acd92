/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_UTIL_H
#define JSL_BASE_UTIL_H

/* The length of an array, minimum and maximum, and bytes as hexadecimal digits. */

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
