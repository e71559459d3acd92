/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_RESTORE_RESTORE_H
#define JSL_PEER_RESTORE_RESTORE_H

/* jsl-peer --restore: fills the empty directory of one voter from a backup (S20). */

#include "app/daemon/conf.h"
#include "app/daemon/options.h"

/** Returns the exit status. */
int peer_restore(const char *program, const struct options *o,
		 const struct jsl_conf *conf);

#endif
