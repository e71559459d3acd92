/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_VM_SERVE_H
#define JSL_RUNNER_JVM_VM_SERVE_H

/*
 * The mode of a sandbox whose JVM serves many calls. Any run JVM that was started in
 * advance can enter it, because the limits and the priority are changed at that moment.
 * jsl-box and the owner then exchange their counters through shared memory.
 */

#include "runner/jvm/vm.h"

/**
 * Give a run JVM its final limits, which allow for @concurrency calls (0 for a program),
 * and have its classes written. Returns 0 or -errno.
 */
int jsl_runner__vm_install(struct jsl_runner__vm *vm, uint32_t concurrency);

/**
 * Install the classes and enter this mode, instead of jsl_runner__vm_go(). Returns 0 or
 * -errno. Call jsl_runner__gauges_unmap() in either case.
 */
int jsl_runner__vm_serve(struct jsl_runner__vm *vm, uint32_t concurrency, uint32_t cpu_ms,
			 struct jsl_box_gauges **gauges);

/** After jsl_runner__vm_go(): measure a job as a start. The result is as above. */
int jsl_runner__vm_try_start(struct jsl_runner__vm *vm, struct jsl_box_gauges **gauges);

/** Unmap *@gauges, which may be NULL, and set it to NULL. */
void jsl_runner__gauges_unmap(struct jsl_box_gauges **gauges);

/** Set the CPU weight of a run JVM, if control groups allow that. */
void jsl_runner__vm_set_weight(struct jsl_runner__vm *vm, uint32_t weight);

/** Let an application warm up under load, if it has a CPU weight; see box/favor.c. */
void jsl_runner__vm_favor_jit(struct jsl_runner__vm *vm);

#endif
