/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_START_CLOCK_H
#define JSL_RUNNER_JOB_START_CLOCK_H

/*
 * The startup timeout of an instance or a startup check (W6). It excludes the time in
 * which the start was suspended, and up to a limit the time in which it waited for a
 * processor. The caller supplies the time.
 */

#include "runner/result/result.h"

struct jsl_runner__start_clock {
	uint64_t since_us;  /* when it was started or resumed */
	uint64_t before_us; /* the time that had elapsed until then */
	bool is_suspended;
};

/** Stop or continue the clock. Repeating either has no effect. */
void jsl_runner__start_clock_suspend(struct jsl_runner__start_clock *c, bool is_suspended,
				     uint64_t now_us);

uint64_t jsl_runner__start_clock_elapsed_us(const struct jsl_runner__start_clock *c,
					    uint64_t now_us);

/** Returns 0 if the start has timed out. Otherwise ask again after the returned time. */
uint64_t jsl_runner__start_left_us(uint32_t start_ms, uint64_t elapsed_us,
				   const struct jsl_box_gauges *gauges);

/** Returns what took most of the @elapsed_us of a start. */
enum jsl_runner__delay jsl_runner__start_delay(uint64_t elapsed_us,
					       const struct jsl_box_gauges *gauges);

#endif
