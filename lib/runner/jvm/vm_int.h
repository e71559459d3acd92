/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_VM_INT_H
#define JSL_RUNNER_JVM_VM_INT_H

/* The parts of a JVM that only the files of this folder use. */

#include "runner/jvm/vm.h"

/* vm_network.c */
/** Copy the destinations from the profile of @vm. Returns 0 or -ENOMEM. */
int jsl_runner__outbound_init(struct jsl_runner__vm *vm);
/** Serve the @n @listeners. Returns 0, and they are taken and set to -1; or -errno. */
int jsl_runner__outbound_open(struct jsl_runner__vm *vm, int *listeners, size_t n);
/** Calling this again does nothing. */
void jsl_runner__outbound_deinit(struct jsl_runner__outbound *o);

/* vm_spawn.c */
/** Open the descriptors of @vm and start its process. Returns 0 or an error. */
int jsl_runner__vm_spawn(struct jsl_runner__vm *vm);

#endif
