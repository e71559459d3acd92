/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_TIMER_H
#define JSL_IO_TIMER_H

/*
 * A one-shot timer for a deadline on the clock of jsl_now_us(). It does not fire
 * early, except when memory runs out. It fires at most about one millisecond late if the
 * event base has EVENT_BASE_FLAG_PRECISE_TIMER, and a few milliseconds late otherwise.
 */

#include <stdint.h>

#include "base/clock.h"

struct event_base;
struct jsl_io_timer;

typedef void (*jsl_io_timer_fn)(void *arg);

/**
 * Create a timer (given) on @base (borrowed) that calls @fn. It is not set yet.
 *
 * Returns 0; -ENOMEM.
 */
int jsl_io_timer_new(struct jsl_io_timer **ret_t, struct event_base *base,
		     jsl_io_timer_fn fn, void *arg);

/** NULL is fine. May be called from the timer's own callback. */
void jsl_io_timer_free(struct jsl_io_timer *t);

/**
 * Fire once at @deadline_us; this replaces the last setting. A time in the past means the
 * next pass of the loop, UINT64_MAX never. Postponing a deadline is cheap.
 *
 * Returns 0; -ENOMEM: the timer is not set.
 */
int jsl_io_timer_set(struct jsl_io_timer *t, uint64_t deadline_us);

#endif
