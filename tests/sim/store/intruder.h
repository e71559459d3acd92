/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_INTRUDER_H
#define JSL_TESTS_STORE_INTRUDER_H

/*
 * Three clients of test_sim_store.c (S28, S39). The key "two" sets and removes the
 * variable and the JVM option of a function, and deletes the function. An administrator
 * gives and withdraws its `hosting`. The key "one" submits jobs with its own arguments or
 * code for that function. sim_programs.c and sim_node.c check T14 and T21.
 */

/* Call this after sim_init(). */
void intruder_init(void);
/* Perhaps sends the next RPCs. */
void intruder_act(void);

#endif
