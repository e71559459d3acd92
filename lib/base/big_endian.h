/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_BIG_ENDIAN_H
#define JSL_BASE_BIG_ENDIAN_H

/* Numbers as bytes at any alignment, the most significant byte first. */

#include <stdint.h>

static inline uint32_t jsl_get_be32(const uint8_t *p)
{
	return (uint32_t)p[0] << 24 | (uint32_t)p[1] << 16 | (uint32_t)p[2] << 8 | p[3];
}

static inline uint64_t jsl_get_be64(const uint8_t *p)
{
	return (uint64_t)jsl_get_be32(p) << 32 | jsl_get_be32(p + 4);
}

static inline void jsl_put_be32(uint8_t *p, uint32_t n)
{
	for (int i = 3; i >= 0; i--, n >>= 8)
		p[i] = (uint8_t)n;
}

static inline void jsl_put_be64(uint8_t *p, uint64_t n)
{
	jsl_put_be32(p, (uint32_t)(n >> 32));
	jsl_put_be32(p + 4, (uint32_t)n);
}

#endif
