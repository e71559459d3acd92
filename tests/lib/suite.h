/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_SUITE_H
#define JSL_TESTS_SUITE_H

/*
 * The main() of a check suite:
 *
 *	START_TEST(refuses_lower_epoch) { … } END_TEST
 *	SUITE_MAIN("election", refuses_lower_epoch, …)
 *
 * Each test runs in its own child process, with a time limit.
 */

#include <check.h>
#include <stdlib.h>

#include "base/util.h"
#include "skip.h"

#ifndef SUITE_TIMEOUT_S /* limit for one test; a suite may set another one */
#define SUITE_TIMEOUT_S 300
#endif

#define SUITE_MAIN(title, ...)                                    \
	int main(void)                                            \
	{                                                         \
		const TTest *tests[] = {__VA_ARGS__};             \
		Suite *suite = suite_create(title);               \
		SRunner *runner = srunner_create(suite);          \
		int status;                                       \
                                                                  \
		for (size_t i = 0; i < JSL_COUNT(tests); i++) {   \
			TCase *tc = tcase_create(tests[i]->name); \
                                                                  \
			tcase_set_timeout(tc, SUITE_TIMEOUT_S);   \
			tcase_add_test(tc, tests[i]);             \
			suite_add_tcase(suite, tc);               \
		}                                                 \
		skips_init();                                     \
		srunner_run_all(runner, CK_NORMAL);               \
		status = skips_exit_status(runner);               \
		srunner_free(runner);                             \
		return status;                                    \
	}

#endif
