/* SPDX-License-Identifier: BSD-2-Clause */
/* The startup timeout; see start_clock.h. */

#include "config.h"

#include <jsl/instance.h>

#include "base/util.h"
#include "runner/job/start_clock.h"

void jsl_runner__start_clock_suspend(struct jsl_runner__start_clock *c, bool is_suspended,
				     uint64_t now_us)
{
	c->before_us = jsl_runner__start_clock_elapsed_us(c, now_us);
	c->since_us = now_us;
	c->is_suspended = is_suspended;
}

uint64_t jsl_runner__start_clock_elapsed_us(const struct jsl_runner__start_clock *c,
					    uint64_t now_us)
{
	return c->before_us + (c->is_suspended ? 0 : now_us - c->since_us);
}

uint64_t jsl_runner__start_left_us(uint32_t start_ms, uint64_t elapsed_us,
				   const struct jsl_box_gauges *gauges)
{
	uint64_t start_us = start_ms * UINT64_C(1000);
	uint64_t limit_us = jsl_min(start_us + jsl_box_gauge(&gauges->starved_us),
				    JSL_INSTANCE_START_FACTOR * start_us);

	return limit_us - jsl_min(limit_us, elapsed_us);
}

enum jsl_runner__delay jsl_runner__start_delay(uint64_t elapsed_us,
					       const struct jsl_box_gauges *gauges)
{
	uint64_t runnable_us = jsl_min(jsl_box_gauge(&gauges->runnable_us), elapsed_us);
	uint64_t starved_us = jsl_min(jsl_box_gauge(&gauges->starved_us), runnable_us);

	/* Less starvation than this has not shortened the time that the start had. */
	if (elapsed_us - starved_us < elapsed_us / JSL_INSTANCE_START_FACTOR)
		return JSL_DELAY_STARVED;
	return runnable_us - starved_us > elapsed_us - runnable_us ? JSL_DELAY_COMPUTING
								   : JSL_DELAY_WAITING;
}
