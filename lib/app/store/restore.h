/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_RESTORE_H
#define JSL_STORE_RESTORE_H

/*
 * Turns the state of a backup into the first state of a new history (S20). The result
 * names no worker and no epoch of the old cluster. Store time continues where it was.
 */

#include "app/store/model/codec.h"

struct jsl_restored {
	struct jsl_blob *snapshot; /* given */
	uint64_t jobs, unfinished, functions, keys, disks;
	uint64_t bytes; /* as they count against the capacity (S15) */
};

/**
 * @wall_us is the time since 1970. The end sequence numbers continue from there, so they
 * are above all that the old cluster has given after the backup.
 *
 * Returns 0, -ENOMEM, JSL_E_CORRUPT, or JSL_E_VERSION for a state of a later release.
 */
int jsl_store_restore(ProtobufCBinaryData state, uint64_t wall_us, uint64_t seed,
		      struct jsl_restored *ret_restored);

#endif
