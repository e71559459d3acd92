/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SCHEDULE_H
#define JSL_RUNNER_SCHEDULE_H

/* The scheduler. The @arg of each function is the runner. */

#include <event2/event.h>

#include "runner/jvm/profile.h"

/** One pass of the scheduler; jsl_runner__kick() requests it. */
void jsl_runner__work(evutil_socket_t fd, short what, void *arg);

/** A JVM of @p did not start. This counts for the first job that waits for one. */
void jsl_runner__start_failed(void *arg, const struct jsl_runner__profile *p);

#endif
