/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_CLOCK_H
#define JSL_BASE_CLOCK_H

/* The clocks. A core may not include this file: its time comes with its events. */

#include <assert.h>
#include <stdint.h>
#include <sys/time.h>
#include <time.h>

static inline uint64_t jsl_clock_us(clockid_t clock)
{
	struct timespec ts = {0};
	int r = clock_gettime(clock, &ts);

	assert(r == 0);
	(void)r;
	return (uint64_t)ts.tv_sec * 1000000 + (uint64_t)ts.tv_nsec / 1000;
}

/**
 * Microseconds since the machine booted. This clock runs on while the machine sleeps, so
 * that a lease ends when the other nodes expect it.
 */
static inline uint64_t jsl_now_us(void)
{
	return jsl_clock_us(CLOCK_BOOTTIME);
}

/** Microseconds since 1970. This clock can jump. */
static inline uint64_t jsl_wall_us(void)
{
	return jsl_clock_us(CLOCK_REALTIME);
}

/** A duration in the form that libevent takes. */
static inline struct timeval jsl_timeval(uint64_t us)
{
	return (struct timeval){(time_t)(us / 1000000), (suseconds_t)(us % 1000000)};
}

#endif
