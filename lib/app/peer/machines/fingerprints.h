/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_FINGERPRINTS_H
#define JSL_PEER_MACHINES_FINGERPRINTS_H

/* The names and hashes of what a machine shares, which the leader compares (M7). */

#include "app/peer/machines/shared.h"

#define FINGERPRINT_NAME_MAX 64

struct fingerprints {
	Store__Fingerprint *list[2 * SHARED_ITEMS_MAX];
	size_t n;
	struct fingerprint {
		Store__Fingerprint message;
		char name[FINGERPRINT_NAME_MAX];
	} of[2 * SHARED_ITEMS_MAX];
};

/** Replaces all of @f. */
void fingerprints_take(struct fingerprints *f, const Enroll__Shared *shared);

#endif
