/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_FAKE_CLOCK_H
#define JSL_TESTS_FAKE_CLOCK_H

/*
 * Clocks that a test can advance, so that it crosses a long timeout without waiting.
 * A program that links fake_clock.c reads them everywhere, also inside libevent. The
 * programs that it starts, such as JVMs, keep the real clocks.
 *
 * Scripts preload the same file; see tests/integration/stepped_clock.sh.
 */

#include <stdint.h>

/** Advance all clocks. Timers that become due fire in the next pass of their loop. */
void fake_clock_skip(int64_t seconds);

/**
 * Return to the real time. Call this at the end of a test that skips more than half an
 * hour, because the check library aborts when a test seems to have taken so long.
 */
void fake_clock_reset(void);

#endif
