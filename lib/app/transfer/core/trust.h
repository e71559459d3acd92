/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_CORE_TRUST_H
#define JSL_TRANSFER_CORE_TRUST_H

/*
 * F5. Remembers the copies that a peer has found good in the last ten minutes. So a
 * client cannot make it hash a large file again with each small request.
 */

#include "base/list.h"
#include "base/map.h"

#define JSL_TRUST_US UINT64_C(600000000)

struct jsl_trust {
	struct jsl_map files;
	struct jsl_list by_age;
};

/** No client may be able to choose the keys of files. */
void jsl_trust_init(struct jsl_trust *t);
void jsl_trust_deinit(struct jsl_trust *t);

/** The copy of @file at @place is good. Without memory, this has no effect. */
void jsl_trust_add(struct jsl_trust *t, uint64_t now_us, struct jsl_key file,
		   uint8_t place);

/** The place of a copy that was good at most JSL_TRUST_US ago, or 0. */
uint8_t jsl_trust_place(struct jsl_trust *t, uint64_t now_us, struct jsl_key file);

void jsl_trust_remove(struct jsl_trust *t, struct jsl_key file);

#endif
