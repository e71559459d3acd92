/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_DEV_H
#define JSL_GATEWAY_DEV_H

/*
 * jsl-gateway --dev: a peer and a gateway in one process, on loopback.
 */

#include "app/daemon/options.h"

/** Returns the exit status. */
int dev_run(const struct program *p, const struct options *o);

#endif
