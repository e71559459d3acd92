/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The order of the workers for a version, and their parts; see placement.h.
 */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "app/functions/model/placement.h"
#include "app/store/model/features.h"

/* The finalizer of splitmix64. It is a bijection, so different workers never tie. */
static uint64_t mix(uint64_t n)
{
	n = (n ^ n >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	n = (n ^ n >> 27) * UINT64_C(0x94d049bb133111eb);
	return n ^ n >> 31;
}

uint64_t jsl_placement_score(uint64_t placement, uint64_t worker)
{
	return mix(mix(placement) + worker);
}

uint32_t jsl_placement_part(uint32_t total, size_t rank, size_t n)
{
	assert(rank < n);
	return (uint32_t)(total / n) + (rank < total % n);
}

uint32_t jsl_placement_part_of(uint32_t total, uint64_t placement, uint64_t worker,
			       const uint64_t *workers, size_t n)
{
	uint64_t score = jsl_placement_score(placement, worker);
	bool listed = false;
	size_t rank = 0;

	for (size_t i = 0; i < n; i++) {
		listed |= workers[i] == worker;
		rank += jsl_placement_score(placement, workers[i]) > score;
	}
	return listed ? jsl_placement_part(total, rank, n) : 0;
}

/* The list looks like "17.0.15 21=21.0.3 25=25.0.1". */
bool jsl_placement_has_jdk(struct jsl_bytes jdks, const char *jdk)
{
	size_t len = jdk != NULL ? strlen(jdk) : 0;
	const char *text = jdks.data;

	if (len == 0)
		return true;
	for (size_t at = 0; at + len < jdks.len; at++)
		if ((at == 0 || text[at - 1] == ' ') && text[at + len] == '=' &&
		    memcmp(text + at, jdk, len) == 0)
			return true;
	return false;
}

bool jsl_placement_can_host(const struct jsl_node_info *info, const char *jdk)
{
	struct jsl_bytes jdks = {info->app_meta, info->app_meta_len};

	return info->slots > 0 && !info->unfit &&
	       (info->features & JSL_FEATURE_HANDLERS) != 0 &&
	       jsl_placement_has_jdk(jdks, jdk);
}
