/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_DISKS_H
#define JSL_STORE_STATE_DISKS_H

/* Queries on the records of replicated disks, and who may use them (S52). */

#include "app/store/model/disks.h"
#include "app/store/state/state.h"

/** The record with @id. NULL also if @id is that of a worker's own directory. */
Store__Disk *jsl_state_disk(const struct jsl_state *st, uint64_t id);
Store__Disk *jsl_state_disk_named(const struct jsl_state *st, const char *name);

/** True if @owner may put a volume on @disk, which may be a worker's own directory. */
bool jsl_state_may_use_disk(const struct jsl_state *st, uint64_t owner, uint64_t disk);

#endif
