/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Feeds a running store with messages of gateways and workers, with results, and with
 * changes of the leader. store_leader.h has the rows of the input, and the properties.
 */

#include "store_leader.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct leader l;

	leader_init(&l);
	fuzz_rows(data, size, leader_act, &l);
	leader_deinit(&l);
	return 0;
}
