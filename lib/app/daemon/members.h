/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_MEMBERS_H
#define JSL_DAEMON_MEMBERS_H

/*
 * The file "members" in the directory of a node has a line "ID ADDRESS" for each recorded
 * machine (M1). With it, a node finds the cluster after a restart, whichever machines its
 * configuration names. The file is only a cache, and is not synced.
 */

#include <jsl/addr.h>

#include "app/store/model/machines.h"

typedef void (*jsl_members_fn)(void *arg, uint64_t id, const struct jsl_addr *addr);

/** Calls @fn for each machine that the node @self has remembered. */
void jsl_members_each(const char *data_dir, uint64_t self, jsl_members_fn fn, void *arg);

/** Replaces the file if @all has other addresses. Returns 0 or -errno. */
int jsl_members_save(const char *data_dir, uint64_t self, const Store__Machines *all);

#endif
