/* SPDX-License-Identifier: BSD-2-Clause */
/* Memory as features; see sizes.h. */

#include "app/store/model/sizes.h"

#define FIRST_BIT 32 /* of JSL_FEATURE_SIZES */
#define LAST_BIT  63
#define BASE_MB	  256u
#define STEPS	  4

static uint32_t mb_of(unsigned bit)
{
	unsigned step = bit - FIRST_BIT + 1;

	return (BASE_MB + BASE_MB / STEPS * (step % STEPS)) << (step / STEPS);
}

uint64_t jsl_sizes_offered(uint64_t mb)
{
	uint64_t features = 0;

	for (unsigned bit = FIRST_BIT; bit <= LAST_BIT && mb_of(bit) <= mb; bit++)
		features |= UINT64_C(1) << bit;
	return features;
}

uint64_t jsl_sizes_needed(uint64_t mb)
{
	unsigned bit = FIRST_BIT;

	while (bit < LAST_BIT && mb_of(bit) < mb)
		bit++;
	return mb > BASE_MB ? UINT64_C(1) << bit : 0;
}

uint32_t jsl_sizes_mb(uint64_t features)
{
	for (unsigned bit = LAST_BIT; bit >= FIRST_BIT; bit--)
		if ((features >> bit & 1) != 0)
			return mb_of(bit);
	return 0;
}
