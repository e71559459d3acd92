/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as the metadata of a member. Accepted metadata must fit into gossip
 * again, and encoding it a second time must give the same bytes.
 */

#include "config.h"

#include <string.h>

#include "cluster/meta.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t first[JSL_GOSSIP_META_MAX], second[JSL_GOSSIP_META_MAX];
	struct jsl_cluster_meta meta;
	size_t len;

	if (jsl_cluster_meta_decode(&meta, data, size) < 0)
		return 0;
	MUST(meta.n_announced <= JSL_NODE_ANNOUNCED_MAX);
	len = jsl_cluster_meta_encode(&meta, first);
	MUST(len <= size && jsl_cluster_meta_decode(&meta, first, len) == 0);
	MUST(jsl_cluster_meta_encode(&meta, second) == len &&
	     memcmp(first, second, len) == 0);
	return 0;
}
