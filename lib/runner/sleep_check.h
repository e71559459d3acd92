/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SLEEP_CHECK_H
#define JSL_RUNNER_SLEEP_CHECK_H

/*
 * The part of jsl_runner_check() that hibernates a real handler, wakes it and calls it.
 * Whether that works depends on the kernel's settings, the service manager and the file
 * system, so nothing less would tell.
 */

#include <jsl/runner.h>

struct jsl_runner__sleep_verdict {
	bool ok;
	char text[512]; /* the measurements, or the problem */
};

/** Runs @base, the loop of @r, until there is a verdict or the loop is told to exit. */
struct jsl_runner__sleep_verdict jsl_runner__check_sleep(struct jsl_runner *r,
							 struct event_base *base);

#endif
