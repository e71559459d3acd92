/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_RULE_H
#define JSL_BASE_RULE_H

/*
 * Switches for the rules of doc/internals/protocols.md, to test the simulators.
 * JSL_RULE(R5) is true. With -DJSL_WITHOUT='"R5"' it is false, and a simulator must find
 * a history in which the missing rule does harm. tests/sim/mutants.txt describes each
 * switch, and make check rejects a name that is not listed there.
 */

#ifdef JSL_WITHOUT
#define JSL_RULE(name) (__builtin_strcmp(#name, JSL_WITHOUT) != 0)
#else
#define JSL_RULE(name) 1
#endif

#endif
