/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_SKIP_H
#define JSL_TESTS_SKIP_H

/*
 * Skipped tests, which check does not know. A test that cannot run on this machine calls
 * skip_test() and returns. If all tests of a suite do so, the suite counts as skipped.
 */

#include <check.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

#define SKIP_EXIT_STATUS 77 /* as in automake and testrun */

struct skips {
	size_t n_tests;
	const char *last_test;
};

/* Shared with the child process of each test. Weak, because fixtures include it too. */
__attribute__((weak)) struct skips *suite_skips;

static inline void skips_init(void)
{
	suite_skips = mmap(NULL, sizeof(*suite_skips), PROT_READ | PROT_WRITE,
			   MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (suite_skips == MAP_FAILED)
		abort();
}

/** Prints the reason in the form that testrun reports, and counts the running test. */
__attribute__((format(printf, 1, 2))) static inline void skip_test(const char *reason,
								   ...)
{
	va_list args;

	fputs("SKIPPED: ", stderr);
	va_start(args, reason);
	vfprintf(stderr, reason, args);
	va_end(args);
	fputc('\n', stderr);
	if (suite_skips->last_test != tcase_name())
		suite_skips->n_tests++;
	suite_skips->last_test = tcase_name();
}

/** The exit status of a suite that has run. CK_RUN_CASE may have selected no test. */
static inline int skips_exit_status(SRunner *runner)
{
	if (srunner_ntests_failed(runner) > 0)
		return EXIT_FAILURE;
	if (suite_skips->n_tests == (size_t)srunner_ntests_run(runner))
		return SKIP_EXIT_STATUS;
	return EXIT_SUCCESS;
}

#endif
