/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_ROUTE_H
#define JSL_IO_ROUTE_H

/*
 * Asks the kernel where it would send a packet. No packet is sent. The list of interfaces
 * would miss local routes, and bind() accepts any address with ip_nonlocal_bind.
 */

#include <jsl/addr.h>

/**
 * Returns 1 if @addr leads to this machine, 0 if it does not, or -errno. This may wait
 * for a lock of the kernel, so do not call it from a loop.
 */
int jsl_io_route_is_local(const struct jsl_addr *addr);

#endif
