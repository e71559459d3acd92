/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_ALIASER_H
#define JSL_TESTS_STORE_ALIASER_H

/*
 * A client of test_sim_store.c that stores versions of one function and moves its aliases
 * (S29). It checks T12 for them, and T15 after each message to a node.
 */

#include <stdint.h>

/* Call this after sim_init(). */
void aliaser_init(void);
/* Perhaps sends the next RPC as the key "two". Counts its changes in *@changes. */
void aliaser_act(uint64_t *changes);

#endif
