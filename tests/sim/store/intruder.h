/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_INTRUDER_H
#define JSL_TESTS_STORE_INTRUDER_H

/*
 * Two clients of test_sim_store.c (S28). The key "two" sets and removes the variable of a
 * function, and deletes the function. The key "one" submits jobs with its own arguments
 * or code for that function. sim_programs.c and sim_node.c check T14.
 */

/* Call this after sim_init(). */
void intruder_init(void);
/* Perhaps sends the next RPCs. */
void intruder_act(void);

#endif
