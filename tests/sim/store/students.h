/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_STUDENTS_H
#define JSL_TESTS_STORE_STUDENTS_H

/*
 * Clients of test_sim_store.c (S33). An administrator stores a private task. The keys
 * "one" and "two" submit overlapping jobs to it, and cancel some. The administrator reads
 * each ended job, and deletes some. The rows must agree with those jobs (T19).
 * In some seeds the administrator then inverts the cases, and regrades the task (S48).
 */

#include <stdbool.h>
#include <stdint.h>

/* Call this after sim_init(). */
void students_init(void);
/*
 * Perhaps sends the next RPCs. Returns true when all jobs have been read. Only jobs up to
 * the end_seq @listed may be deleted, so that the reader of T5 gets them all.
 */
bool students_act(uint64_t listed);
/* Call this after that, without faults. */
void students_check(void);

#endif
