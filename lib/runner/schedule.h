/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SCHEDULE_H
#define JSL_RUNNER_SCHEDULE_H

/* The scheduler. The @arg of each function is the runner. */

#include <event2/event.h>

#include "runner/jvm/vm.h"

/** One pass of the scheduler; jsl_runner__kick() requests it. */
void jsl_runner__work(evutil_socket_t fd, short what, void *arg);

/** @vm did not start. This counts for the first job that waits for such a JVM. */
void jsl_runner__start_failed(void *arg, struct jsl_runner__vm *vm, bool rejected);

#endif
