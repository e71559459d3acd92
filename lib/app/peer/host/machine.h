/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_HOST_MACHINE_H
#define JSL_PEER_HOST_MACHINE_H

/*
 * The memory and the cores that this process may use. @root stands before /proc and /sys:
 * it is "" outside of tests.
 */

#include <stdbool.h>
#include <stdint.h>

/** Ticks of the cores since the boot. */
struct machine_ticks {
	uint64_t all, idle;
};

/** The machine's memory, or the lowest limit of this process's control groups. */
uint64_t machine_memory_bytes(const char *root);

/** The cores that this process may run on; at least 1. */
uint32_t machine_cores(void);

/** The ticks of those cores. Both numbers are 0 if the kernel does not tell. */
struct machine_ticks machine_ticks(const char *root);

/** True if the cores were idle for less than a tenth of the time between two readings. */
bool machine_was_full(struct machine_ticks before, struct machine_ticks after);

#endif
