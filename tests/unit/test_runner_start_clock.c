/* SPDX-License-Identifier: BSD-2-Clause */
/* What counts against the startup timeout (W6). */

#include "config.h"

#include "../lib/suite.h"
#include "base/util.h"
#include "runner/job/start_clock.h"

START_TEST(w6_a_suspension_stops_the_clock)
{
	struct jsl_runner__start_clock c = {.since_us = 100};

	jsl_runner__start_clock_suspend(&c, true, 110);
	jsl_runner__start_clock_suspend(&c, true, 500);
	ck_assert_uint_eq(jsl_runner__start_clock_elapsed_us(&c, 800), 10);
	jsl_runner__start_clock_suspend(&c, false, 900);
	ck_assert_uint_eq(jsl_runner__start_clock_elapsed_us(&c, 905), 15);
}
END_TEST

START_TEST(w6_starvation_extends_a_start_up_to_three_times)
{
	static const struct {
		uint64_t elapsed_us, runnable_us, starved_us, left_us;
		enum jsl_runner__delay delay;
	} rows[] = {
		{1000, 1000, 0, 0, JSL_DELAY_COMPUTING},
		{1000, 100, 0, 0, JSL_DELAY_WAITING},
		{1000, 1000, 500, 500, JSL_DELAY_COMPUTING},
		{2500, 1600, 1500, 0, JSL_DELAY_WAITING},
		{2900, 2900, 2800, 100, JSL_DELAY_STARVED},
		{3001, 3100, 3050, 0, JSL_DELAY_STARVED},
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		const struct jsl_box_gauges g = {.runnable_us = rows[i].runnable_us,
						 .starved_us = rows[i].starved_us};

		ck_assert_uint_eq(jsl_runner__start_left_us(1, rows[i].elapsed_us, &g),
				  rows[i].left_us);
		ck_assert_int_eq(jsl_runner__start_delay(rows[i].elapsed_us, &g),
				 rows[i].delay);
	}
}
END_TEST

SUITE_MAIN("start clock", w6_a_suspension_stops_the_clock,
	   w6_starvation_extends_a_start_up_to_three_times)
